package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"

	"go.etcd.io/etcd/clientv3"
)

// A client has one connection to one node, and one request in flight.
type client interface {
	// get returns "" for a missing key.
	get(key string) (string, error)
	put(key, value string) error
	// compareAndSet returns errMismatch if the key does not have the expected value.
	compareAndSet(key, expected, value string) error
	increment(key string) error
	// unlock returns errMismatch if the key does not hold the token.
	unlock(key, token string, usesScript bool) error
}

var errMismatch = errors.New("a conditional write found an unexpected value")

const unlockScript = `if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) else return 0 end`

func connect(protocol, address string) (client, error) {
	if protocol == "etcd" {
		kv, err := clientv3.New(clientv3.Config{Endpoints: []string{address}})
		return etcdClient{kv}, err
	}
	conn, err := net.Dial("tcp", address)
	stream := bufio.NewReadWriter(bufio.NewReader(conn), bufio.NewWriter(conn))
	return respClient{stream, protocol == "resp-wait"}, err
}

// etcdClient reads linearizably, which is etcd's default.
type etcdClient struct{ kv clientv3.KV }

func (c etcdClient) get(key string) (string, error) {
	response, err := c.kv.Get(context.Background(), key)
	if err != nil || len(response.Kvs) == 0 {
		return "", err
	}
	return string(response.Kvs[0].Value), nil
}

func (c etcdClient) put(key, value string) error {
	_, err := c.kv.Put(context.Background(), key, value)
	return err
}

func (c etcdClient) compareAndSet(key, expected, value string) error {
	response, err := c.kv.Txn(context.Background()).
		If(clientv3.Compare(clientv3.Value(key), "=", expected)).
		Then(clientv3.OpPut(key, value)).
		Commit()
	if err == nil && !response.Succeeded {
		return errMismatch
	}
	return err
}

func (c etcdClient) increment(string) error { return errors.New("etcd has no increment") }

func (c etcdClient) unlock(string, string, bool) error { return errors.New("etcd has no scripts") }

type respClient struct {
	stream *bufio.ReadWriter
	// Pipelines a WAIT behind each write.
	waitsForReplica bool
}

func (c respClient) get(key string) (string, error) {
	c.queue("GET", key)
	return c.reply()
}

func (c respClient) put(key, value string) error {
	_, err := c.write("SET", key, value)
	return err
}

func (c respClient) compareAndSet(key, expected, value string) error {
	reply, err := c.write("SET", key, value, "IFEQ", expected)
	if err == nil && reply == "" {
		return errMismatch
	}
	return err
}

func (c respClient) increment(key string) error {
	_, err := c.write("INCR", key)
	return err
}

func (c respClient) unlock(key, token string, usesScript bool) error {
	words := []string{"DELIFEQ", key, token}
	if usesScript {
		words = []string{"EVAL", unlockScript, "1", key, token}
	}
	reply, err := c.write(words...)
	if err == nil && reply != ":1" {
		return errMismatch
	}
	return err
}

func (c respClient) write(words ...string) (string, error) {
	c.queue(words...)
	if c.waitsForReplica {
		c.queue("WAIT", "1", "0")
	}
	reply, err := c.reply()
	if c.waitsForReplica {
		if _, waitErr := c.reply(); err == nil {
			err = waitErr
		}
	}
	return reply, err
}

func (c respClient) queue(words ...string) {
	fmt.Fprintf(c.stream, "*%d\r\n", len(words))
	for _, word := range words {
		fmt.Fprintf(c.stream, "$%d\r\n%s\r\n", len(word), word)
	}
}

// reply sends the queued commands and reads one reply. Benchmark values have no line breaks.
func (c respClient) reply() (string, error) {
	if err := c.stream.Flush(); err != nil {
		return "", err
	}
	line, err := c.stream.ReadString('\n')
	switch {
	case err != nil || line == "$-1\r\n":
		return "", err
	case line[0] == '-':
		return "", fmt.Errorf("%s", strings.TrimSpace(line))
	case line[0] == '$':
		line, err = c.stream.ReadString('\n')
	}
	return strings.TrimSpace(line), err
}
