package dev.starling.internal.ipfs.gateway;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.http.ContentDisposition;
import dev.starling.ipfs.CarSelection;
import dev.starling.ipfs.IpfsPath;
import dev.starling.ipfs.IpfsRetrieval;
import dev.starling.ipfs.IpldCodec;
import dev.starling.ipfs.ResolvedPath;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The responses that are data for programs: blocks, CAR and TAR files, CBOR and JSON values, and IPNS records. */
final class DataResponse {
    private static final Pattern ENTITY_BYTES = Pattern.compile("(-?[0-9]{1,18}):(\\*|-?[0-9]{1,18})");
    /** A larger block is not shown as a page, which could be dozens of times as large. */
    private static final int PAGE_BLOCK_BYTES_MAX = 128 << 10;

    private static final int TAG_HASH_BYTES = 12;

    private final Request request;
    private final Fetch fetch;
    private final Reply reply;

    DataResponse(Request request, Fetch fetch, Reply reply) {
        this.request = request;
        this.fetch = fetch;
        this.reply = reply;
    }

    void block(IpfsPath path) throws IOException {
        IpfsRetrieval retrieval = fetch.of(path);
        ResolvedPath resolved = retrieval.resolve(path);
        Cid cid = resolved.cid();
        reply.roots(resolved.cids());
        if (!reply.isNotModified("\"" + cid + ".raw\"")) {
            describe(/* attachment= */ true, cid + ".bin");
            reply.send(ResponseFormat.RAW.mediaType, retrieval.block(cid).backingArray());
        }
    }

    void car(IpfsPath path) throws IOException {
        carParameter("version", "1");
        carParameter("order", "dfs");
        String dups = carParameter("dups", "n");
        CarSelection selection = scope().withDuplicates(dups.equals("y"));
        IpfsRetrieval retrieval = fetch.of(path);
        ResolvedPath resolved = retrieval.resolve(path);
        reply.roots(resolved.cids());
        Cid root = resolved.cids().getFirst();
        boolean whole = path.segmentBytes().isEmpty() && selection.equals(CarSelection.all());
        String variant = whole ? "" : "." + digest(Bytes.utf8(path.toUrlPath() + " " + selection));
        if (reply.isNotModified("\"" + root + ".car" + variant + "\"")) {
            return;
        }
        if (request.exchange().isHead()) {
            retrieval.block(resolved.cid());
        }
        describe(
                /* attachment= */ true,
                root + (path.segmentBytes().isEmpty() ? "" : "_" + path.lastElement()) + ".car");
        reply.stream(
                ResponseFormat.CAR.mediaType + "; version=1; order=dfs; dups=" + dups,
                out -> retrieval.exportCar(path, selection, out));
    }

    private String carParameter(String name, String fallback) throws HttpException {
        String value = request.query()
                .getOrDefault("car-" + name, request.negotiation().parameters().getOrDefault(name, fallback));
        Set<String> supported = new TreeSet<>(Negotiation.CAR_PARAMETERS.getOrDefault(name, Set.of()));
        if (!supported.contains(value)) {
            throw new HttpException(
                    400,
                    "The CAR parameter " + name + " must be " + String.join(" or ", supported) + ", not \"" + value
                            + "\".");
        }
        return value;
    }

    private CarSelection scope() throws HttpException {
        String bytes = request.query().get("entity-bytes");
        String scope = request.query().getOrDefault("dag-scope", bytes == null ? "all" : "entity");
        return switch (scope) {
            case "all" -> CarSelection.all();
            case "block" -> CarSelection.block();
            case "entity" -> bytes == null ? CarSelection.entity() : entityBytes(bytes);
            default -> throw new HttpException(400, "dag-scope must be block, entity or all, not \"" + scope + "\".");
        };
    }

    private static CarSelection entityBytes(String text) throws HttpException {
        Matcher range = ENTITY_BYTES.matcher(text);
        if (!range.matches()) {
            throw new HttpException(400, "entity-bytes must look like 0:1023 or -1024:*, not \"" + text + "\".");
        }
        try {
            return CarSelection.entityBytes(
                    Long.parseLong(range.group(1)), range.group(2).equals("*") ? -1 : Long.parseLong(range.group(2)));
        } catch (IllegalArgumentException reversed) {
            throw new HttpException(400, "entity-bytes is not valid: " + reversed.getMessage());
        }
    }

    void tar(IpfsPath path) throws IOException {
        IpfsRetrieval retrieval = fetch.of(path);
        Cid cid = wholeBlock(retrieval.resolve(path));
        if (cid.codec() != Cid.RAW && cid.codec() != Cid.DAG_PB) {
            throw new HttpException(406, cid + " is neither a file nor a directory; use ?format=car.");
        }
        if (reply.isNotModified("W/\"" + cid + ".x-tar\"")) {
            return;
        }
        if (request.exchange().isHead()) {
            retrieval.stat(cid);
        }
        describe(/* attachment= */ true, cid + ".tar");
        reply.stream(ResponseFormat.TAR.mediaType, out -> retrieval.exportTar(cid, out));
    }

    /** Sends a CBOR or JSON block as it is. Gateways do not convert between codecs (IPIP-524), because the result would not match the CID. */
    void value(ResolvedPath resolved) throws IOException {
        Cid cid = wholeBlock(resolved);
        ResponseFormat own = ResponseFormat.ofCodec(cid.codec()).orElse(ResponseFormat.RAW);
        ResponseFormat format = request.format() == ResponseFormat.WEB ? own : request.format();
        // Every DAG-JSON block is valid JSON, and every DAG-CBOR block is valid CBOR.
        if (!own.parameter.equals(format.parameter) && !own.parameter.equals("dag-" + format.parameter)) {
            throw new HttpException(
                    406,
                    "The block " + cid + " is not " + format.parameter.toUpperCase(Locale.ROOT)
                            + ", and gateways do not convert blocks; fetch it with ?format=raw.");
        }
        if (prefersPage(own) && sendPage(cid, own)) {
            return;
        }
        if (!reply.isNotModified("\"" + cid + "." + format.parameter + "\"")) {
            boolean json = format.parameter.endsWith("json");
            describe(!json || request.isDownload(), cid + (json ? ".json" : ".cbor"));
            reply.send(format.mediaType, fetch.of(cid).block(cid).backingArray());
        }
    }

    private boolean prefersPage(ResponseFormat own) {
        return (own == ResponseFormat.DAG_CBOR || own == ResponseFormat.DAG_JSON)
                && request.format() == ResponseFormat.WEB
                && !request.isDownload()
                && request.exchange().head().tokens("accept").stream().anyMatch(type -> type.startsWith("text/html"));
    }

    /** Returns false if the block is too large or cannot be shown as DAG-JSON. */
    private boolean sendPage(Cid cid, ResponseFormat own) throws IOException {
        IpfsRetrieval retrieval = fetch.of(cid);
        if (retrieval.block(cid).length() > PAGE_BLOCK_BYTES_MAX) {
            return false;
        }
        Bytes json;
        try {
            json = retrieval.encode(cid, IpldCodec.DAG_JSON);
        } catch (PeerException undecodable) {
            return false;
        }
        if (!reply.header("Cache-Control", "no-cache").isNotModified(Html.tag("DagIndex", cid))) {
            reply.page(ValuePage.render(request, cid, own, json.text()));
        }
        return true;
    }

    void record(NameCache names) throws IOException {
        Optional<PeerId> name = request.path().ipnsName();
        if (name.isEmpty() || !request.path().segmentBytes().isEmpty()) {
            throw new HttpException(400, "Only /ipns/KEY, without a further path, has an IPNS record.");
        }
        Bytes record = names.record(name.get(), fetch);
        if (!reply.isNotModified("\"" + digest(record) + ".ipns-record\"")) {
            describe(/* attachment= */ true, request.path().lastElement() + ".ipns-record");
            reply.send(ResponseFormat.IPNS_RECORD.mediaType, record.backingArray());
        }
    }

    private Cid wholeBlock(ResolvedPath resolved) throws HttpException {
        if (!resolved.remainder().isEmpty()) {
            throw new HttpException(
                    501,
                    request.path() + " is a value inside a block, and gateways serve only whole blocks; request /ipfs/"
                            + resolved.cid() + ".");
        }
        reply.roots(resolved.cids());
        return resolved.cid();
    }

    /** Names the file, and the URL that has this representation whatever the Accept header says. */
    private void describe(boolean attachment, String defaultName) {
        reply.header(
                "Content-Disposition",
                ContentDisposition.withAsciiName(attachment, request.filename().orElse(defaultName)));
        ResponseFormat format = request.format();
        if (format != ResponseFormat.WEB && !request.query().containsKey("format")) {
            Stream<String> carParameters = request.negotiation().parameters().entrySet().stream()
                    .filter(given -> format == ResponseFormat.CAR
                            && Negotiation.CAR_PARAMETERS
                                    .getOrDefault(given.getKey(), Set.of())
                                    .contains(given.getValue())
                            && !request.query().containsKey("car-" + given.getKey()))
                    .map(given -> "car-" + given.getKey() + "=" + given.getValue())
                    .sorted();
            String query = Stream.concat(Stream.of(request.url().query(), "format=" + format.parameter), carParameters)
                    .filter(part -> !part.isEmpty())
                    .collect(Collectors.joining("&"));
            reply.header("Content-Location", request.url().path() + "?" + query);
        }
    }

    private static String digest(Bytes bytes) {
        return Bytes.of(Hashes.sha256(bytes.backingArray()), 0, TAG_HASH_BYTES).hex();
    }
}
