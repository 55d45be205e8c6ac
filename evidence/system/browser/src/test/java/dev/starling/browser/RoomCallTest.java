package dev.starling.browser;

import static dev.starling.browser.Chromium.screenshot;
import static dev.starling.browser.Chromium.sees;
import static dev.starling.browser.RoomPage.awaitAcknowledged;
import static dev.starling.browser.RoomPage.awaitCount;
import static dev.starling.browser.RoomPage.awaitTexts;
import static dev.starling.browser.Scripts.await;
import static dev.starling.browser.Scripts.awaitValue;
import static dev.starling.browser.Scripts.js;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The devices and controls of a call. */
final class RoomCallTest extends RoomFixture {
    private static final String RECORD_TRACKS = """
            if (navigator.mediaDevices) {
              const capture = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
              window.tracks = [];
              navigator.mediaDevices.getUserMedia = async wanted => {
                await window.permission;
                const stream = await capture(wanted);
                tracks.push(...stream.getTracks());
                return stream;
              };
            }""";
    private static final String LIVE_TRACKS =
            "tracks.filter(track => track.readyState === 'live').map(track => track.kind).sort().join()";

    /** A headless browser cannot show the dialog for screens, so a magenta canvas replaces the screen. */
    private static final String FAKE_DEVICES = """
            if (navigator.mediaDevices) {
              localStorage.setItem('starling-video-device', localStorage.getItem('starling-video-device') ?? 'unplugged');
              navigator.mediaDevices.getDisplayMedia = async () => {
                const canvas = Object.assign(document.createElement('canvas'), { width: 400, height: 300 });
                setInterval(() => Object.assign(canvas.getContext('2d'), { fillStyle: '#f0f' }).fillRect(0, 0, 400, 300), 200);
                return (window.screenStream = canvas.captureStream());
              };
            }""";

    private static final String LOCAL_CAMERA =
            "document.querySelector('.local video').srcObject?.getVideoTracks()[0].getSettings().deviceId";
    private static final String REMOTE_SOURCE = """
            {
              const video = document.querySelector('#tiles .pictured:not(.local) video'), context = new OffscreenCanvas(1, 1).getContext('2d');
              if (!(video?.videoWidth > 160)) return 'none';
              context.drawImage(video, 0, 0, 1, 1);
              const [red, green, blue] = context.getImageData(0, 0, 1, 1).data;
              return red > 230 && green < 25 && blue > 230 && video.videoWidth / video.videoHeight < 1.5 ? 'screen' : 'camera';
            }""";

    @Test
    void a_call_opens_only_the_chosen_devices_and_releases_them_and_remembers_the_choice() {
        Page ann = open(serve("desk").url(), PHONE, RECORD_TRACKS);
        awaitAcknowledged(ann);
        assertThat(js(ann, "tracks.length")).isEqualTo(0);
        ann.click("#call");
        awaitValue(ann, LIVE_TRACKS, "audio,video");
        screenshot(ann, "room-choice");
        ann.click("#join");
        sees(ann, "#call", "Leave call");
        ann.click("#video");
        awaitValue(ann, LIVE_TRACKS, "audio");

        ann.reload();
        awaitAcknowledged(ann);
        awaitTexts(ann, "#audio", "Mute");
        awaitTexts(ann, "#video", "Start camera");
        assertThat(js(ann, "tracks.length")).isEqualTo(0);
        ann.click("#audio");
        ann.click("#join");
        sees(ann, "#call", "Leave call");
        assertThat(js(ann, "tracks.length")).as("with both devices off").isEqualTo(0);
        ann.click("#audio");
        awaitValue(ann, LIVE_TRACKS, "audio");
        // The permission for the camera arrives after the user has left.
        js(ann, "{ window.permission = new Promise(resolve => { window.permit = resolve }) }");
        ann.click("#video");
        ann.click("#call");
        js(ann, "permit()");
        awaitValue(ann, "tracks.length", 2);
        awaitValue(ann, LIVE_TRACKS, "");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void a_call_has_a_preview_a_choice_of_devices_mute_buttons_enlarged_tiles_and_screen_sharing() {
        Server peer = serve("desk");
        Page ann = visit(peer, "Ann", DESKTOP, FAKE_DEVICES);
        Page ben = visit(peer, "Ben", PHONE.dark());
        // Firefox lists devices only for the page that has the focus.
        ann.bringToFront();
        ann.click("#call");
        await(ann, LOCAL_CAMERA);
        ann.waitForSelector("#video-device");
        String last = ann.locator("#video-device option").last().getAttribute("value");
        ann.selectOption("#video-device", last);
        awaitValue(ann, LOCAL_CAMERA, last);
        assertThat(js(ann, "localStorage.getItem('starling-video-device')")).isEqualTo(last);
        assertThat(ben.textContent("#call")).as("during Ann's preview").isEqualTo("Call");
        screenshot(ann, "room-preview");
        ann.click("#join");
        awaitTexts(ben, "#call", "Join call (1)");
        List.of("#call", "#video", "#join").forEach(ben::click);
        awaitValue(ben, REMOTE_SOURCE, "camera");
        ann.click("#audio");
        awaitTexts(ann, "#audio", "Unmute");
        awaitTexts(ben, "#tiles figcaption", "Ben", "Ann (muted)");

        Locator tile = ann.locator("#tiles figure:not(.local)");
        double width = tile.boundingBox().width;
        tile.locator("button").press("Enter");
        assertThat(tile.boundingBox().width).isGreaterThan(3 * width);
        screenshot(ann, "room-enlarged");
        tile.click();
        assertThat(tile.boundingBox().width).isEqualTo(width);

        ann.click("#screen");
        awaitValue(ben, REMOTE_SOURCE, "screen");
        awaitTexts(ben, "#tiles .large figcaption", "Ann (screen, muted)");
        screenshot(ben, "room-screen");
        ann.click("#screen");
        awaitValue(ben, REMOTE_SOURCE, "camera");
        awaitCount(ben, "#tiles .large figcaption", 0);
        ann.click("#screen");
        awaitTexts(ben, "#tiles .large figcaption", "Ann (screen, muted)");
        ann.click("#call");
        awaitTexts(ben, "#tiles figcaption", "Ben");
        assertThat(js(ann, "screenStream.getTracks()[0].readyState")).isEqualTo("ended");
        assertThat(browser.errors()).isEmpty();
    }
}
