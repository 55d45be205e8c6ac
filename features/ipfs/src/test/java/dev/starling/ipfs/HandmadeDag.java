package dev.starling.ipfs;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.ipfs.ipld.Blocks;
import dev.starling.internal.ipfs.ipld.CarWriter;
import dev.starling.internal.ipfs.ipld.DagPb;
import dev.starling.internal.ipfs.ipld.Link;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds DAGs that no importer would make. */
final class HandmadeDag {
    private final Map<Cid, ByteBuffer> blocks = new LinkedHashMap<>();

    Link block(long codec, byte[] content) {
        ByteBuffer block = ByteBuffer.wrap(content);
        Cid cid = Cid.v1(codec, Blocks.sha256(block));
        blocks.put(cid, block);
        return new Link(cid, Bytes.EMPTY, 1);
    }

    Link raw(String text) {
        return block(Cid.RAW, Bytes.utf8(text).toArray());
    }

    Link node(ProtoWriter unixFs, List<Link> links) {
        return block(Cid.DAG_PB, Blocks.copy(DagPb.encode(links, unixFs.toArray())));
    }

    /** Returns a file's node whose children are all said to have the same size. */
    Link file(List<Link> children, long childBytes) {
        ProtoWriter unixFs = new ProtoWriter().varint(1, 2).varint(3, childBytes * children.size());
        children.forEach(child -> unixFs.varint(4, childBytes));
        return node(unixFs, children);
    }

    Link directory(Link... entries) {
        return node(new ProtoWriter().varint(1, 1), List.of(entries));
    }

    Link shard(int fanout, Link... links) {
        return node(new ProtoWriter().varint(1, 5).varint(5, 0x22).varint(6, fanout), List.of(links));
    }

    static Link named(String name, Link link) {
        return link.named(Bytes.utf8(name));
    }

    /** Returns a CAR file with all blocks. */
    byte[] car(Link root) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        blocks.forEach(new CarWriter(out, root.cid())::write);
        return out.toByteArray();
    }

    /** Returns a store that holds all blocks. */
    BlockStore store() {
        BlockStore store = BlockStore.inMemory(1 << 30);
        blocks.forEach((cid, block) -> store.put(cid.hash(), block));
        return store;
    }
}
