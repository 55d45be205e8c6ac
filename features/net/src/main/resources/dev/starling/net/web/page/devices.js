// The microphone and the camera of a call. A device that is switched off is released, so that its indicator goes out.

const CONSTRAINTS = { audio: true, video: { width: 640, height: 360 } }
export const KINDS = Object.keys(CONSTRAINTS)

/** Dispatches 'change' when a track starts or stops, or cannot be started. */
export class Devices extends EventTarget {
  /** The live track of each kind, or null. */
  tracks = { audio: null, video: null }
  /** The error that has switched a kind off, or null. */
  errors = { audio: null, video: null }
  /** Whether each kind is switched on. Its track may still wait for the user's permission. */
  wanted = { audio: false, video: false }
  #capturing = Promise.resolve()

  /** Switches kinds on or off, as in `{ video: false }`. Resolves when each one is captured or has failed. */
  set(choice) {
    for (const [kind, on] of Object.entries(choice)) {
      this.errors[kind] = null
      if (on) this.wanted[kind] = true
      else this.#stop(kind, null)
    }
    return (this.#capturing = this.#capturing.then(() => this.#capture(KINDS)))
  }

  #stop(kind, error) {
    this.tracks[kind]?.stop()
    this.tracks[kind] = null
    this.wanted[kind] = false
    this.errors[kind] = error
    this.dispatchEvent(new Event('change'))
  }

  async #capture(candidates) {
    const kinds = candidates.filter(kind => this.wanted[kind] && !this.tracks[kind])
    if (kinds.length === 0) return
    try {
      const stream = await navigator.mediaDevices.getUserMedia(Object.fromEntries(kinds.map(kind => [kind, CONSTRAINTS[kind]])))
      for (const track of stream.getTracks()) {
        // The user may have switched the device off, or left the call, while the browser asked for permission.
        if (this.wanted[track.kind]) this.tracks[track.kind] = track
        else track.stop()
        track.onended = () => this.#stop(track.kind, new Error('disconnected'))
      }
      this.dispatchEvent(new Event('change'))
    } catch (error) {
      // One request for both devices needs only one prompt, but it fails if either is unavailable.
      if (kinds.length === 1) this.#stop(kinds[0], error)
      else for (const kind of kinds) await this.#capture([kind])
    }
  }
}
