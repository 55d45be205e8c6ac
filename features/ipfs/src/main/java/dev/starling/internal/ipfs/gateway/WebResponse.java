package dev.starling.internal.ipfs.gateway;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.http.ContentDisposition;
import dev.starling.ipfs.IpfsEntry;
import dev.starling.ipfs.IpfsLink;
import dev.starling.ipfs.IpfsPath;
import dev.starling.ipfs.IpfsRetrieval;
import dev.starling.ipfs.ResolvedPath;
import dev.starling.peer.PeerException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.locks.LockSupport;

/** The responses of a web server: files, index pages, listings, and the rules of a site's {@code _redirects} file. */
final class WebResponse {
    private static final String INDEX = "index.html";
    /** A directory does not record which entries are directories. A listing fetches the first block of this many to find out. */
    private static final int INSPECTED_ENTRIES_MAX = 1000;
    /** An entry that no provider has must not hold up the listing. */
    private static final Duration INSPECTION_TIMEOUT = Duration.ofSeconds(2);
    /** The heap that an entry with an ordinary name takes while its listing is built: its link, its row, and the copies of its HTML. */
    private static final int LISTING_BYTES_PER_ENTRY = 1024;

    private final Request request;
    private final Fetch fetch;
    private final Reply reply;
    private final DataResponse data;

    WebResponse(Request request, Fetch fetch, Reply reply, DataResponse data) {
        this.request = request;
        this.fetch = fetch;
        this.reply = reply;
        this.data = data;
    }

    /**
     * Responds with the content at a path.
     *
     * @param root the path to which the request's root points
     */
    void send(IpfsPath root, IpfsPath path) throws IOException {
        ResolvedPath resolved;
        try {
            resolved = fetch.of(root).resolve(path);
        } catch (PeerException e) {
            // Without an origin of its own, a site's rules could redirect the paths of other sites.
            boolean missing = e.code() == PeerException.Code.NOT_FOUND && !request.isOnlyIfCached();
            if (missing && request.site().isIsolated() && applyRules(root)) {
                return;
            }
            throw e;
        }
        if (isValue(resolved.cid())
                || request.url().path().endsWith("/")
                || fetch.of(root).stat(resolved.cid()).type() != IpfsEntry.Type.DIRECTORY) {
            entry(200, path, resolved);
        } else {
            // A relative location cannot name another host, whatever the path contains.
            // The client resolves it against the path that it has sent, in which %2F does not separate elements.
            String sent = request.url().path();
            String last = sent.substring(sent.lastIndexOf('/') + 1);
            reply.redirect(
                    301, request.url().withQuery("./" + last.replace("%2F", "/").replace("%2f", "/") + "/"));
        }
    }

    private static boolean isValue(Cid cid) {
        return ResponseFormat.ofCodec(cid.codec()).isPresent();
    }

    private Optional<ResolvedPath> find(IpfsPath path) {
        try {
            return Optional.of(fetch.of(path).resolve(path));
        } catch (PeerException e) {
            if (e.code() == PeerException.Code.NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private void entry(int status, IpfsPath path, ResolvedPath resolved) throws IOException {
        if (isValue(resolved.cid())) {
            data.value(resolved);
            return;
        }
        reply.roots(resolved.cids());
        IpfsEntry entry = fetch.of(path).stat(resolved.cid());
        String tag = "\"" + entry.cid() + "\"";
        switch (entry.type()) {
            case FILE -> file(status, tag, path.segmentBytes().isEmpty() ? "" : path.lastElement(), entry);
            case DIRECTORY -> directory(status, tag, resolved);
            case SYMLINK -> {
                if (!reply.isNotModified(tag)) {
                    reply.send("inode/symlink", Bytes.utf8(entry.target()).backingArray());
                }
            }
        }
    }

    private void file(int status, String tag, String ownName, IpfsEntry entry) throws IOException {
        if (status == 200 && reply.isNotModified(tag)) {
            return;
        }
        String name = request.filename().orElse(ownName.isEmpty() ? entry.cid().toString() : ownName);
        if (request.isDownload() || request.filename().isPresent()) {
            reply.header("Content-Disposition", ContentDisposition.withAsciiName(request.isDownload(), name));
        }
        IpfsRetrieval retrieval = fetch.of(entry.cid());
        reply.send(
                status,
                ContentTypes.ofName(name),
                entry.bytes(),
                (range, out) -> retrieval.copyRange(entry.cid(), range.from(), range.length(), out));
    }

    private void directory(int status, String tag, ResolvedPath resolved) throws IOException {
        Cid cid = resolved.cid();
        IpfsRetrieval retrieval = fetch.of(cid);
        Optional<IpfsEntry> index = find(IpfsPath.of(cid).resolve(INDEX))
                .map(page -> retrieval.stat(page.cid()))
                .filter(page -> page.type() == IpfsEntry.Type.FILE);
        if (index.isPresent()) {
            file(status, tag, INDEX, index.get());
        } else if (status != 200) {
            throw new HttpException(500, "The error page that _redirects names is a directory without " + INDEX + ".");
        } else {
            listing(resolved);
        }
    }

    private void listing(ResolvedPath resolved) throws IOException {
        Cid cid = resolved.cid();
        if (reply.header("Cache-Control", "no-cache").isNotModified(Html.tag("DirIndex", cid))) {
            return;
        }
        SequencedMap<Bytes, IpfsLink> links =
                fetch.of(cid).links(cid, count -> reply.reserve(count * LISTING_BYTES_PER_ENTRY));
        List<IpfsLink> inspected = links.values().stream()
                .filter(link -> link.cid().codec() == Cid.DAG_PB)
                .limit(INSPECTED_ENTRIES_MAX)
                .toList();
        Map<Cid, IpfsEntry> entries = new HashMap<>();
        if (!inspected.isEmpty() && !inspect(resolved.cids().getFirst(), inspected, entries)) {
            // The next request may learn more.
            reply.header("ETag", Html.tag("DirIndex-partial", cid));
        }
        fetch.checkNotCancelled();
        reply.page(DirectoryPage.render(request, cid, links, entries));
    }

    /** Adds the entries that arrive in time to a map, and returns whether all did. */
    private boolean inspect(Cid root, List<IpfsLink> links, Map<Cid, IpfsEntry> entries) {
        try (IpfsRetrieval retrieval = fetch.another(root)) {
            Thread timer = closeAfterTimeout(retrieval);
            try {
                retrieval.statAll(links, entry -> entries.put(entry.cid(), entry));
                return true;
            } catch (PeerException unavailable) {
                // The page marks the entries whose type is unknown, and opening one shows the reason.
                return false;
            } finally {
                LockSupport.unpark(timer);
            }
        }
    }

    /** Starts a thread that closes a retrieval after the timeout, or as soon as the thread is unparked. */
    private static Thread closeAfterTimeout(IpfsRetrieval retrieval) {
        return Thread.ofVirtual().name("listing timeout").start(() -> {
            LockSupport.parkNanos(INSPECTION_TIMEOUT.toNanos());
            retrieval.close();
        });
    }

    /** Responds as the first matching rule of the site's {@code _redirects} file says, and returns false if there is none. */
    private boolean applyRules(IpfsPath root) throws IOException {
        Optional<ResolvedPath> file = find(root.resolve(RedirectRules.FILE_NAME));
        if (file.isEmpty()) {
            return false;
        }
        try {
            Optional<RedirectRules.Action> match =
                    readRules(file.get().cid()).match(request.path().segmentBytes());
            if (match.isEmpty()) {
                return false;
            }
            RedirectRules.Action action = match.get();
            if (action.isRedirect()) {
                reply.redirect(action.status(), action.location(request.url().query()));
            } else {
                // The target is parsed below the CID alone, so that it cannot climb out of a site that is a
                // subdirectory.
                String site = IpfsPath.of(root.cid().orElseThrow()).toUrlPath();
                IpfsPath target = root;
                for (Bytes name : IpfsPath.parseUrlPath(site + action.path()).segmentBytes()) {
                    target = target.child(name);
                }
                entry(action.status(), target, fetch.of(root).resolve(target));
            }
            return true;
        } catch (IllegalArgumentException e) {
            throw new HttpException(500, "The site's " + RedirectRules.FILE_NAME + " is not valid: " + e.getMessage());
        }
    }

    private RedirectRules readRules(Cid cid) throws IOException {
        IpfsRetrieval retrieval = fetch.of(cid);
        if (retrieval.stat(cid).type() != IpfsEntry.Type.FILE) {
            throw new IllegalArgumentException("it is not a file");
        }
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        retrieval.copyRange(cid, 0, RedirectRules.BYTES_MAX + 1, text);
        return RedirectRules.parse(text.toByteArray());
    }
}
