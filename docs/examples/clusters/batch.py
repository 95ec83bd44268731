"""Counts the primes below 2,400,000 in 24 tasks. Ray repeats the tasks of a node that is lost."""

import math
import socket
import sys
import time

import ray

TASKS = 24
SIZE = 100_000


def count_primes(start: int, pause_s: float) -> tuple[str, int]:
    time.sleep(pause_s)  # Stands for longer work.
    is_prime = bytearray([1]) * (start + SIZE)
    is_prime[:2] = b"\0\0"
    for factor in range(2, math.isqrt(len(is_prime)) + 1):
        multiples = range(factor * factor, len(is_prime), factor)
        is_prime[multiples.start :: factor] = bytes(len(multiples))
    return socket.gethostname(), sum(is_prime[start:])


def main() -> None:
    pause_s = float(sys.argv[1]) if len(sys.argv) > 1 else 1
    ray.init()
    task = ray.remote(count_primes).options(scheduling_strategy="SPREAD")
    pending = [task.remote(number * SIZE, pause_s) for number in range(TASKS)]
    total = 0
    while pending:
        done, pending = ray.wait(pending)
        node, count = ray.get(done[0])
        print(f"{node} found {count}", flush=True)
        total += count
    print(f"primes: {total}")


main()
