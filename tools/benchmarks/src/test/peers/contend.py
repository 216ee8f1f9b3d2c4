"""contend.py PORT KEY ROUNDS: the side of redis-py in OtherLanguagesTest, which describes the protocol."""

import sys
import time

import redis

port, key, rounds = int(sys.argv[1]), sys.argv[2], int(sys.argv[3])
client = redis.Redis(host="127.0.0.1", port=port)
lock = client.lock(key, timeout=60)

print("refused" if not lock.acquire(blocking=False) else "overlap", flush=True)
with lock:
    print("holding", flush=True)
    sys.stdin.readline()
for _ in range(rounds):
    with lock:
        value = int(client.get(key + ":sum") or 0)
        time.sleep(0.005)
        client.set(key + ":sum", value + 1)
        client.incr(key + ":count")
print("done", flush=True)
