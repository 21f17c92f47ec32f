// The load generator of `make bench-cluster`. It runs closed-loop clients against the host:port
// arguments, prints "ready" once they are connected, and then prints its result as JSON.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math/rand"
	"os"
	"sort"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const keys = 10_000

// The unlock loads acquire this many locks first, and end early if they release them all.
const locks = 4096

var (
	value = strings.Repeat("x", 100)

	protocol    = flag.String("protocol", "resp", "resp, resp-wait or etcd")
	clientCount = flag.Int("clients", 16, "number of clients, spread evenly over the nodes")
	readShare   = flag.Float64("reads", 0, "share of operations that are reads")
	write       = flag.String("write", "put", "put, cas (one key per client), incr (one key in all), delifeq or script")
	duration    = flag.Duration("duration", time.Second, "time to measure for")
	fill        = flag.Bool("fill", false, "write every key first")
)

func main() {
	flag.Parse()
	time.AfterFunc(*duration+2*time.Minute, func() { log.Fatal("the cluster does not respond") })
	clients := make([]client, *clientCount)
	concurrently(func(i int) { clients[i] = prepare(i) })
	fmt.Println("ready")
	must(json.NewEncoder(os.Stdout).Encode(measure(clients)))
}

func prepare(i int) client {
	c, err := connect(*protocol, flag.Arg(i%flag.NArg()))
	must(err)
	// etcd's client connects lazily.
	_, err = c.get(keyName(0))
	must(err)
	for key := i; *fill && key < keys; key += *clientCount {
		must(c.put(keyName(key), value))
	}
	if *write == "cas" {
		must(c.put(ownKeyName(i), numbered(0)))
	}
	for n := 0; isUnlocking() && n < locks / *clientCount; n++ {
		must(c.put(lockName(i, n), value))
	}
	return c
}

func measure(clients []client) map[string]float64 {
	perClient := make([][]float64, len(clients))
	var failures int64
	cpuBefore, start := cpuMicroseconds(), time.Now()
	concurrently(func(i int) {
		random := rand.New(rand.NewSource(int64(i)))
		for sent := time.Now(); sent.Sub(start) < *duration; sent = time.Now() {
			if isUnlocking() && len(perClient[i]) == locks / *clientCount {
				break
			}
			if err := operate(clients[i], i, len(perClient[i]), random); err == nil {
				perClient[i] = append(perClient[i], time.Since(sent).Seconds()*1000)
			} else if atomic.AddInt64(&failures, 1) == 1 {
				log.Print("first failure: ", err)
			}
		}
	})
	seconds, cpu := time.Since(start).Seconds(), cpuMicroseconds()-cpuBefore
	var latencies []float64
	for _, own := range perClient {
		latencies = append(latencies, own...)
	}
	if len(latencies) == 0 {
		log.Fatal("no operation succeeded")
	}
	sort.Float64s(latencies)
	return map[string]float64{
		"operations":  float64(len(latencies)),
		"failures":    float64(failures),
		"seconds":     seconds,
		"p50Ms":       latencies[len(latencies)/2],
		"p99Ms":       latencies[len(latencies)*99/100],
		"driverCpuUs": cpu,
	}
}

// operate runs the next operation of client i, which has had the given number of successes.
func operate(c client, i, successes int, random *rand.Rand) error {
	key := keyName(random.Intn(keys))
	if random.Float64() >= *readShare {
		switch *write {
		case "cas":
			return c.compareAndSet(ownKeyName(i), numbered(successes), numbered(successes+1))
		case "incr":
			return c.increment("counter")
		case "delifeq", "script":
			return c.unlock(lockName(i, successes), value, *write == "script")
		default:
			return c.put(key, value)
		}
	}
	found, err := c.get(key)
	if err == nil && found != value {
		return fmt.Errorf("%s has the wrong value %q", key, found)
	}
	return err
}

func keyName(key int) string { return "key:" + strconv.Itoa(key) }

func ownKeyName(client int) string { return "client:" + strconv.Itoa(client) }

func lockName(client, n int) string { return fmt.Sprintf("lock:%d:%d", client, n) }

func isUnlocking() bool { return *write == "delifeq" || *write == "script" }

// numbered returns a value of the usual length that differs for each n.
func numbered(n int) string { return fmt.Sprintf("%0*d", len(value), n) }

// concurrently runs work once per client and waits for all of it.
func concurrently(work func(i int)) {
	var group sync.WaitGroup
	for i := 0; i < *clientCount; i++ {
		group.Add(1)
		go func(i int) {
			defer group.Done()
			work(i)
		}(i)
	}
	group.Wait()
}

func cpuMicroseconds() float64 {
	var usage syscall.Rusage
	must(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / 1000
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
