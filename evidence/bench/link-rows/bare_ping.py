"""Measures the best round trip that any protocol can have on a TCP connection that also carries a saturating download.

TCP delivers in order, so a response waits for the retransmission of every earlier segment. The server keeps almost nothing unsent, and
writes each response before further data. Arguments: `serve PORT`, or `ping IP PORT SECONDS`, which prints the median in milliseconds.
"""

import select
import socket
import statistics
import sys
import time

CHUNK = bytes(16 << 10)
PING = b'\1'
SLOW_START_SECONDS = 3


def serve(port: int) -> None:
    with socket.create_server(('', port)) as listener, listener.accept()[0] as client:
        client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NOTSENT_LOWAT, 4 * len(CHUNK))
        while True:
            readable, _, _ = select.select([client], [client], [])
            client.sendall(client.recv(1) if readable else CHUNK)


def ping(ip: str, port: int, seconds: int) -> None:
    times = []
    with socket.create_connection((ip, port)) as server:
        server.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        begin = time.monotonic() + SLOW_START_SECONDS
        while (sent := time.monotonic()) < begin + seconds:
            server.sendall(PING)
            while PING not in (data := server.recv(1 << 16)):
                if not data:
                    sys.exit('the server closed the connection')
            if sent >= begin:
                times.append(time.monotonic() - sent)
    print(statistics.median(times) * 1000)


if sys.argv[1] == 'serve':
    serve(int(sys.argv[2]))
else:
    ping(sys.argv[2], int(sys.argv[3]), int(sys.argv[4]))
