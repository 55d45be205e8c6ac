package dev.starling.internal.ipfs.gateway;

import dev.starling.encoding.Cid;
import dev.starling.internal.core.text.VisibleText;
import dev.starling.ipfs.IpfsPath;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The frame that the gateway's own pages share. All names in them are untrusted. */
final class Html {
    /** Part of each page's entity tag. Increase it when the pages change, or browsers will keep their old copies. */
    private static final int VERSION = 2;

    private static final int CID_END_CHARS = 6;

    private static final String STYLE = """
            :root{--faint:#5c6570;--line:#d9dde2;--link:#0b57c2;--folder:#d99a1e}
            @media(prefers-color-scheme:dark){:root{--faint:#a2abb5;--line:#363c44;--link:#85b8ff}}
            body{font:16px/1.4 system-ui,sans-serif;max-width:56rem;margin:0 auto;padding:1rem;overflow-wrap:anywhere}
            a{color:var(--link);text-decoration:none}a:hover{text-decoration:underline}
            h1{font-size:1.2rem;margin:.5rem 0}h1 span{color:var(--faint);font-weight:400;margin:0 .3em}
            p,th,td+td,small{color:var(--faint);font-size:.875rem;font-weight:400}p{margin:.3rem 0}
            table{width:100%;border-collapse:collapse;margin-top:1rem}tr{border-bottom:1px solid var(--line)}
            th,td{padding:0;text-align:left}th{padding-bottom:.3rem}
            th+th,td+td{padding-left:1rem;text-align:right;white-space:nowrap;width:1%;font-variant-numeric:tabular-nums}
            td:first-child a{display:block;position:relative;padding:.7rem 0 .7rem 1.8rem}
            td:first-child a:before{content:"";position:absolute;box-sizing:border-box;left:.2rem;top:.85rem;width:.85rem;height:1.1rem;
            border:1.5px solid var(--faint);border-radius:2px}
            .folder td:first-child a:before{left:0;top:.9rem;width:1.25rem;height:1rem;border:0;background:var(--folder);
            clip-path:polygon(0 0,40% 0,52% 18%,100% 18%,100% 100%,0 100%)}
            .link td:first-child a:before,.unknown td:first-child a:before{border-style:dotted}
            code,pre{font:.8125rem/1.5 ui-monospace,monospace}pre{white-space:pre-wrap;border-top:1px solid var(--line);padding-top:1rem}
            @media(max-width:36rem){th:nth-child(3),td:nth-child(3){display:none}}
            """;

    private Html() {}

    /** Returns the entity tag of a generated page. */
    static String tag(String kind, Cid cid) {
        return "\"" + kind + "-" + VERSION + "_CID-" + cid + "\"";
    }

    /** Begins a page with the requested path as breadcrumbs, and its CID. */
    static StringBuilder begin(Request request, Cid cid) {
        StringBuilder page = new StringBuilder("<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n")
                .append("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n")
                .append("<meta name=\"color-scheme\" content=\"light dark\">\n")
                .append("<title>" + escaped(request.path().toString()) + "</title>\n")
                .append("<style>\n" + STYLE + "</style>\n<nav aria-label=\"Path\"><h1>");
        IpfsPath root = request.path().root();
        List<String> names = request.path().segments();
        for (int depth = 0; depth <= names.size(); depth++) {
            String label =
                    depth > 0 ? names.get(depth - 1) : root.domain().orElseGet(() -> abbreviated(root.lastElement()));
            String text = "<bdi>" + escaped(label) + "</bdi>";
            if (depth == names.size()) {
                page.append(text);
            } else {
                page.append("<a href=\"" + ancestorUrl(request, depth) + "\">" + text + "</a><span>/</span>");
            }
        }
        return page.append("</h1></nav>\n<p><code>" + cid + "</code>\n");
    }

    /** Returns the URL of the directory that the first names of the requested path lead to. */
    static String ancestorUrl(Request request, int depth) {
        String root = request.site().isIsolated() ? "" : request.path().root().toUrlPath();
        String below = UrlEncoding.segments(request.path().segmentBytes().subList(0, depth));
        return root + "/" + below + (depth == 0 ? "" : "/");
    }

    static byte[] end(StringBuilder page) {
        return page.append("</html>\n").toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the beginning and the end of a CID or a key. */
    static String abbreviated(String id) {
        return id.length() <= 2 * CID_END_CHARS + 1
                ? id
                : id.substring(0, CID_END_CHARS) + "…" + id.substring(id.length() - CID_END_CHARS);
    }

    static String escaped(String text) {
        return VisibleText.inline(text)
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
