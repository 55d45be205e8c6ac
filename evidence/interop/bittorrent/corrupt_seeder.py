"""A seeder (BEP 3) that claims every piece and sends only zeros. The argument is its IP address."""
import contextlib, socket, struct, sys

HAVE_ALL, UNCHOKE, REQUEST, PIECE = 14, 1, 6, 7
FAST_EXTENSION = bytes(7) + b'\x04'

listener = socket.create_server((sys.argv[1], 6881))
print('listening', flush=True)
while True:
    connection, _ = listener.accept()
    print('accepted', flush=True)
    with connection, connection.makefile('rb') as received, contextlib.suppress(OSError):
        handshake = received.read(68)
        connection.sendall(handshake[:20] + FAST_EXTENSION + handshake[28:48] + b'-XX0001-corrupt-peer'
                           + struct.pack('>IBIB', 1, HAVE_ALL, 1, UNCHOKE))
        while length := received.read(4):
            message = received.read(int.from_bytes(length, 'big'))
            if message[:1] == bytes([REQUEST]):
                piece, begin, count = struct.unpack('>III', message[1:])
                connection.sendall(struct.pack('>IBII', 9 + count, PIECE, piece, begin) + bytes(count))
