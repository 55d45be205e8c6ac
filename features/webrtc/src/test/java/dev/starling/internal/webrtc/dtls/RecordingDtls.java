package dev.starling.internal.webrtc.dtls;

import dev.starling.core.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** A DTLS machine that accepts any certificate, with lists of its outputs. */
public final class RecordingDtls implements DtlsMachine.Listener {
    public final DtlsMachine machine;
    public final ArrayDeque<byte[]> sent = new ArrayDeque<>();
    final List<String> events = new ArrayList<>();

    public RecordingDtls(boolean client, DtlsCertificate certificate) {
        machine = new DtlsMachine(client, certificate, List.of(), this);
    }

    @Override
    public void transmit(byte[] datagram) {
        sent.add(datagram);
    }

    @Override
    public void secured(Fingerprint remote) {
        events.add("secured");
    }

    @Override
    public void decrypted(byte[] content) {
        events.add(Bytes.wrap(content).text());
    }

    @Override
    public void ended(String code, String reason) {
        events.add(code + ": " + reason);
    }

    @Override
    public void count(String name) {
        events.add(name);
    }
}
