package dev.starling.browser;

import static dev.starling.browser.Scripts.js;

import com.microsoft.playwright.Page;
import java.util.List;

/** The statistics of one link of a page's call: decoded video frames, received audio packets, and whether it uses TURN. */
record CallLink(String state, String candidates, int frames, int packets, boolean relayed) {
    static final String[] FAKE_MEDIA = {"--use-fake-device-for-media-stream", "--use-fake-ui-for-media-stream"};

    static List<CallLink> of(Page page) {
        Object links = js(page, """
                Promise.all([...window.starlingCall?.links.values() ?? []].map(async ({ connection }) => {
                  const all = await connection.getStats(), list = [...all.values()];
                  const inbound = kind => list.find(entry => entry.type === 'inbound-rtp' && entry.kind === kind) ?? {};
                  const pair = all.get(list.find(entry => entry.type === 'transport')?.selectedCandidatePairId) ?? list.find(entry => entry.selected) ?? {};
                  return {
                    state: connection.connectionState,
                    candidates: [connection.localDescription, connection.remoteDescription].map(each => each?.sdp.match(/(?<= typ )\\w+/g)).join(' to '),
                    frames: inbound('video').framesDecoded ?? 0,
                    packets: inbound('audio').packetsReceived ?? 0,
                    relayed: [pair.localCandidateId, pair.remoteCandidateId].some(id => all.get(id)?.address === '11.0.0.1'),
                  };
                }))""");
        return List.of(Child.JSON.convertValue(links, CallLink[].class));
    }

    boolean carriesMedia() {
        return frames > 5 && packets > 20;
    }
}
