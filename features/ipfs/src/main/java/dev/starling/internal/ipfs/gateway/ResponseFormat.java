package dev.starling.internal.ipfs.gateway;

import dev.starling.encoding.Cid;
import java.util.Optional;

/** The representations that a client can select, with the parameter {@code format} or with the Accept header. */
enum ResponseFormat {
    /** The content itself, as a web server would send it. */
    WEB("", ""),
    RAW("raw", "application/vnd.ipld.raw"),
    CAR("car", "application/vnd.ipld.car"),
    TAR("tar", "application/x-tar"),
    JSON("json", "application/json"),
    CBOR("cbor", "application/cbor"),
    DAG_JSON("dag-json", "application/vnd.ipld.dag-json"),
    DAG_CBOR("dag-cbor", "application/vnd.ipld.dag-cbor"),
    IPNS_RECORD("ipns-record", "application/vnd.ipfs.ipns-record");

    final String parameter;
    final String mediaType;

    ResponseFormat(String parameter, String mediaType) {
        this.parameter = parameter;
        this.mediaType = mediaType;
    }

    /** Returns the format of a block with one of the CBOR and JSON codecs. */
    static Optional<ResponseFormat> ofCodec(long codec) {
        return Optional.ofNullable(
                codec == Cid.JSON
                        ? JSON
                        : codec == Cid.CBOR
                                ? CBOR
                                : codec == Cid.DAG_JSON ? DAG_JSON : codec == Cid.DAG_CBOR ? DAG_CBOR : null);
    }

    /** Tests whether files and directories are served as usual. A site's scripts ask for its JSON files by their media type. */
    boolean servesFiles() {
        return this == WEB || this == JSON || this == CBOR;
    }
}
