"""Receives notifications as systemd does, and prints each on one line. A socket name that begins with @ is abstract.

A valid MONOTONIC_USEC, which lies between the previous one and the time of receipt, is printed as MONOTONIC_USEC=valid.
"""
import re, socket, sys, time

began = time.monotonic()
receiver = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
receiver.bind(re.sub('^@', '\0', sys.argv[1]))
print('bound', flush=True)
while True:
    message = receiver.recv(4096).decode()
    stamp = re.search(r'MONOTONIC_USEC=(\d+)', message)
    if stamp and began <= int(stamp[1]) / 1e6 <= time.monotonic():
        message, began = message.replace(stamp[1], 'valid'), time.monotonic()
    print(message.replace('\n', ';'), flush=True)
