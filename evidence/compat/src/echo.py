"""Echoes TCP streams and UDP datagrams on a loopback port: echo.py PORT."""
import socket
import sys
import threading


def echo_stream(connection):
    with connection:
        try:
            while data := connection.recv(65536):
                connection.sendall(data)
        except ConnectionError:
            pass  # The tunnel has ended.


def echo_datagrams():
    while True:
        udp.sendto(*udp.recvfrom(65536))


address = ('127.0.0.1', int(sys.argv[1]))
tcp = socket.create_server(address)
udp = socket.socket(type=socket.SOCK_DGRAM)
udp.bind(address)
threading.Thread(target=echo_datagrams, daemon=True).start()
print('listening', flush=True)
while True:
    threading.Thread(target=echo_stream, args=(tcp.accept()[0],), daemon=True).start()
