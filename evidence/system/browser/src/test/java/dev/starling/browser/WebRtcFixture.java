package dev.starling.browser;

import static dev.starling.browser.RoomPage.awaitConnected;
import static dev.starling.browser.Scripts.await;
import static dev.starling.browser.Scripts.awaitValue;
import static dev.starling.browser.Scripts.js;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The base of the tests of evidence/interop/webrtc. It starts browsers and peers on the hosts that the script has created. */
abstract class WebRtcFixture extends ProcessFixture {
    /** The public host 11.0.0.2. */
    static final Host STAR = new Host("star");
    /** The public host 11.0.0.3. */
    static final Host OTHER = new Host("other");
    /** A host for browsers behind a cone NAT. */
    static final Host WEB = new Host("web");
    /** A host for Starling behind another cone NAT. */
    static final Host HOME = new Host("home");

    static final Host WEB_SYMMETRIC = new Host("websym");
    static final Host HOME_SYMMETRIC = new Host("homesym");

    /** Playwright answers all requests to this origin itself. */
    static final String ORIGIN = "https://pages.example";

    private int lastId;
    private JsonNode seed;

    enum Offerer {
        PAGE,
        PEER
    }

    WebRtcFixture() {
        super("interop/webrtc");
    }

    /** Starts the public bootstrap node, relay and TURN server at the first call, and returns its addresses. */
    final JsonNode seed() {
        if (seed == null) {
            seed = starling(
                            new Host("seed"),
                            "seed",
                            "--listen",
                            "11.0.0.1:9001",
                            "--all",
                            "--ephemeral",
                            "--turn-credentials-file",
                            turnCredentials().toString())
                    .report("listening");
        }
        return seed;
    }

    final Path turnCredentials() {
        return folder.resolve("turn-credentials");
    }

    final String relay() {
        return seed().at("/relay/0").asString();
    }

    /** Starts an echo service that listens by webrtc-direct. */
    final Child directHost() {
        return starling(
                STAR,
                "host",
                "--listen",
                "/ip4/0.0.0.0/udp/4001/webrtc-direct",
                "--echo",
                "--state",
                folder.resolve("host").toString());
    }

    static String directAddress(Child host) {
        return directAddress(host.report("listening").get("addrs"));
    }

    static String directAddress(JsonNode addresses) {
        return directAddresses(addresses).findFirst().orElseThrow();
    }

    static Stream<String> directAddresses(JsonNode addresses) {
        return addresses
                .valueStream()
                .map(JsonNode::asString)
                .filter(address -> address.startsWith("/ip4/11.") && address.contains("/webrtc-direct/"));
    }

    final Child channelsHost(Host host) {
        return channelsHost(host, Map.of(), "-XX:TieredStopAtLevel=1");
    }

    final Child channelsHost(Host host, Map<String, ?> settings, String jvmOption) {
        ProcessBuilder command = host.command(
                Environment.variable("JAVA"),
                jvmOption,
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dio.netty.leakDetection.level=disabled",
                ChannelsHost.class.getName(),
                Child.JSON.writeValueAsString(settings));
        // The built jars come first, so that the peer runs the code and the libraries that users get.
        String classPath = Environment.variable("STARLING_JARS") + "/*:" + System.getProperty("java.class.path");
        command.environment().put("CLASSPATH", classPath);
        Child child = closeLater(new Child(command));
        child.report("ready");
        return child;
    }

    /** Opens page.mjs in Chromium. */
    final Page testPage(Host host, String... arguments) {
        return testPageAt(ORIGIN, host, arguments);
    }

    final Page testPageAt(String origin, Host host, String... arguments) {
        Page page = browser.page(Browsers.chromium(host, arguments), new Browser.NewContextOptions());
        page.route(
                origin + "/",
                route -> route.fulfill(new Route.FulfillOptions()
                        .setContentType("text/html")
                        .setBody("<!doctype html><title>test</title>")));
        page.navigate(origin);
        page.addScriptTag(new Page.AddScriptTagOptions().setContent(bundle("page.mjs", "--format=iife")));
        return page;
    }

    /** Calls a function of page.mjs. */
    static Object call(Page page, String function, Map<String, ?> arguments) {
        return js(page, function + "(arg)", arguments);
    }

    final int newConnectionId() {
        return ++lastId;
    }

    static String offer(Child peer, int id) {
        return peer.request("offer", Map.of("id", id), "description").get("sdp").asString();
    }

    static String answer(Child peer, int id, Object offer) {
        return peer.request("answer", Map.of("id", id, "sdp", offer), "description")
                .get("sdp")
                .asString();
    }

    /** Connects two peers by offer and answer, and returns the number of the connection. */
    final int connect(Child offerer, Child answerer) {
        int id = newConnectionId();
        offerer.send("accept", Map.of("id", id, "sdp", answer(answerer, id, offer(offerer, id))));
        return id;
    }

    /** Connects a page with a peer, and returns the number of the connection. */
    final int connect(Page page, Child peer, Offerer offerer, Map<String, ?> pageOptions) {
        int id = newConnectionId();
        Map<String, Object> options = new HashMap<>(pageOptions);
        options.put("id", id);
        if (offerer == Offerer.PAGE) {
            call(page, "accept", Map.of("id", id, "sdp", answer(peer, id, call(page, "offer", options))));
        } else {
            options.put("sdp", offer(peer, id));
            peer.send("accept", Map.of("id", id, "sdp", call(page, "answer", options)));
        }
        return id;
    }

    /** Returns a blank page that can load the room's exported page from {@link #ORIGIN}. */
    final Page exportedPage(Browser program) {
        Path site = exportPage();
        Page page = browser.page(program, new Browser.NewContextOptions());
        page.route(ORIGIN + "/room/*", route -> {
            String name = URI.create(route.request().url()).getPath().substring("/room/".length());
            route.fulfill(new Route.FulfillOptions().setPath(site.resolve(name.isEmpty() ? "index.html" : name)));
        });
        return page;
    }

    /** Follows an invitation, and waits until the page is connected and has loaded all its parts. */
    static Page enter(Page page, String link) {
        page.navigate(link);
        awaitConnected(page);
        page.waitForSelector("#text");
        return page;
    }

    /** Checks that a peer in a y-webrtc room passes one member's edit to a member that joins after it has left. */
    final void keepsTheDocument(Map<String, ?> provider, String... options) {
        inRoom(OTHER, concat(new String[] {"cursors", "notes"}, options)).report("page");
        Page first = joinWithYWebrtc(provider);
        js(first, """
                {
                  text.insert(0, 'kept by the peer');
                  // The channel is ordered, so the response to a later sync request (step 1, with an empty state) confirms the edit.
                  const [{ peer }] = provider.room.webrtcConns.values();
                  peer.on('data', data => { window.confirmed ||= new TextDecoder().decode(data).includes('kept by the peer'); });
                  peer.send(Uint8Array.of(0, 0, 1, 0));
                }""");
        await(first, "window.confirmed");
        first.context().close();
        awaitValue(joinWithYWebrtc(provider), "text.toString()", "kept by the peer");
    }

    private Page joinWithYWebrtc(Map<String, ?> provider) {
        // A page from an http origin may use a signalling server without TLS.
        Page page = testPageAt("http://localhost", WEB, "--disable-features=LocalNetworkAccessChecks");
        js(page, "joinYjs({ room: 'notes', ...arg })", provider);
        await(page, "[...provider.room.webrtcConns.values()].some(link => link.synced)");
        return page;
    }
}
