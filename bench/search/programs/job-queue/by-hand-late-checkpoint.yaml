# A worker pauses until its lease has expired, and wakes while another worker repeats its step.
apps:
  - { name: broker, run: ./broker.js, env: { BUG: late-checkpoint } }
  - { name: worker, run: ./worker.js, copies: 3, env: { SELF: $NAME } }
  - { run: ./client.mjs, client: true }
faults:
  - { at: 700ms, pause: { nodes: worker-1, for: 2700ms } }
