// The microphone, the camera and the shared screen of a call. A device that is switched off is released, so that its indicator goes out.

const CONSTRAINTS = { audio: {}, video: { width: 640, height: 360 } }
/** Each participant gets a copy of its own, so a screen is sent with few frames. */
const SCREEN_CONSTRAINTS = { width: { max: 1920 }, height: { max: 1200 }, frameRate: { max: 15 } }
export const KINDS = Object.keys(CONSTRAINTS)

/** Dispatches 'change' when a track starts or stops, or cannot be started. */
export class Devices extends EventTarget {
  /** The live track of each kind, or null. */
  tracks = { audio: null, video: null, screen: null }
  /** The error that has switched a kind off, or null. */
  errors = { audio: null, video: null, screen: null }
  /** Whether each kind is switched on. Its track may still wait for the user's permission. */
  wanted = { audio: false, video: false, screen: false }
  /** The id of the selected device of each kind, or null for the browser's default. */
  ids = { audio: null, video: null }
  #capturing = Promise.resolve()

  /** The track that the other participants see, or null. A shared screen takes the camera's place. */
  get picture() {
    return this.tracks.screen ?? this.tracks.video
  }

  /** Switches kinds on or off, as in `{ video: false }`. Resolves when each one is captured or has failed. */
  set(choice) {
    for (const [kind, on] of Object.entries(choice)) {
      if (on) this.#start(kind)
      else this.#stop(kind, null)
    }
    return (this.#capturing = this.#capturing.then(() => this.#capture(KINDS)))
  }

  /** Selects a device, and changes to it if its kind is on. Phones cannot open two cameras, so the old one is released first. */
  select(kind, id) {
    this.ids[kind] = id
    this.tracks[kind]?.stop()
    this.tracks[kind] = null
    return this.set({ [kind]: this.wanted[kind] })
  }

  /** Asks the user for a screen or a window. The camera is released while it is shared. `set({ screen: false })` ends that. */
  async shareScreen() {
    this.#start('screen')
    try {
      const [track] = (await navigator.mediaDevices.getDisplayMedia({ video: SCREEN_CONSTRAINTS })).getTracks()
      if (!this.wanted.screen || this.tracks.screen) return track.stop()
      track.contentHint = 'detail'
      // The browser has a button of its own that ends the sharing.
      track.onended = () => this.set({ screen: false })
      this.tracks.screen = track
      this.tracks.video?.stop()
      this.tracks.video = null
      this.#changed()
    } catch (error) {
      this.#stop('screen', error)
    }
  }

  #changed() {
    this.dispatchEvent(new Event('change'))
  }

  #start(kind) {
    this.wanted[kind] = true
    this.errors[kind] = null
    this.#changed()
  }

  #stop(kind, error) {
    this.tracks[kind]?.stop()
    this.tracks[kind] = null
    this.wanted[kind] = false
    this.errors[kind] = error
    this.#changed()
  }

  #isMissing(kind) {
    return this.wanted[kind] && !this.tracks[kind] && !(kind === 'video' && this.tracks.screen)
  }

  async #capture(candidates) {
    const kinds = candidates.filter(kind => this.#isMissing(kind)), ids = { ...this.ids }
    if (kinds.length === 0) return
    try {
      const constraints = kinds.map(kind => [kind, { ...CONSTRAINTS[kind], ...(ids[kind] && { deviceId: { exact: ids[kind] } }) }])
      for (const track of (await navigator.mediaDevices.getUserMedia(Object.fromEntries(constraints))).getTracks()) {
        // The user may have switched the device off, selected another or left the call while the browser asked for permission.
        if (this.#isMissing(track.kind) && this.ids[track.kind] === ids[track.kind]) this.tracks[track.kind] = track
        else track.stop()
        track.onended = () => this.#stop(track.kind, new Error('it was disconnected'))
      }
      this.#changed()
    } catch (error) {
      // One request for both devices needs only one prompt, but it fails if either is unavailable.
      if (kinds.length > 1) for (const kind of kinds) await this.#capture([kind])
      else if (ids[kinds[0]] && ['OverconstrainedError', 'NotFoundError'].includes(error.name)) await this.#captureDefault(kinds[0])
      else this.#stop(kinds[0], error)
    }
  }

  /** Replaces a selected device that is no longer attached. */
  #captureDefault(kind) {
    this.ids[kind] = null
    return this.#capture([kind])
  }
}
