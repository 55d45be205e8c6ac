// The controls of a call. A preview comes first, in which nothing is sent. The browser remembers the choice of devices.
import { Call, PARTICIPANTS_MAX } from './call.js'
import { nameOf } from './cursors.js'
import { Devices, KINDS } from './devices.js'
import { originsOf } from './origins.js'
import { browserStorage, tabStorage } from './storage.js'
import { addTile, updateTile } from './tile.js'

const $ = id => document.getElementById(id)
const CONTROLS = {
  audio: { name: 'Microphone', start: 'Unmute', stop: 'Mute' },
  video: { name: 'Camera', start: 'Start camera', stop: 'Stop camera' },
  screen: { name: 'Screen sharing', start: 'Share screen', stop: 'Stop sharing' }
}
const DEVICE_ERRORS = {
  NotAllowedError: "not permitted; allow it in the browser's settings for this site",
  NotFoundError: 'not found',
  NotReadableError: 'cannot be opened; another program may be using it'
}
const LEVEL_MS = 100

export const callersIn = room => [...room.people.values()].filter(state => state?.call).length
const callLabel = room => (callersIn(room) ? `Join call (${callersIn(room)})` : 'Call')

function problemText(kind, error) {
  if (!error) return ''
  // Cancelling the browser's dialog gives the same error as a missing permission.
  if (kind === 'screen' && error.name === 'NotAllowedError') return 'Screen sharing was cancelled or is not permitted.'
  return `${CONTROLS[kind].name}: ${DEVICE_ERRORS[error.name] ?? error.message}.`
}

/** Lists the devices. Browsers name them only after the user has permitted one of that kind. */
async function listDevices(devices) {
  const all = await navigator.mediaDevices.enumerateDevices()
  for (const kind of KINDS) {
    const select = $(`${kind}-device`), found = all.filter(device => device.kind === `${kind}input` && device.deviceId)
    const current = devices.tracks[kind]?.getSettings().deviceId ?? devices.ids[kind]
    select.replaceChildren(...found.map(({ label, deviceId }, index) =>
      new Option(label || `${CONTROLS[kind].name} ${index + 1}`, deviceId, false, deviceId === current)))
    select.hidden = found.length === 0
  }
}

/** Returns a function that selects the track, or null, whose peak level a <meter> shows. */
function levelMeter(meter) {
  let shown = null, context = null, timer = 0
  return track => {
    meter.hidden = !track
    if (track === shown) return
    shown = track
    clearInterval(timer)
    context?.close()
    context = track && new AudioContext()
    if (!track) return
    const analyser = context.createMediaStreamSource(new MediaStream([track])).connect(context.createAnalyser())
    const samples = new Float32Array(analyser.fftSize)
    timer = setInterval(() => {
      analyser.getFloatTimeDomainData(samples)
      meter.value = Math.sqrt(Math.max(0, ...samples))
    }, LEVEL_MS)
  }
}

class CallPanel {
  #room
  #devices = new Devices()
  #call = null
  /** The local tile before the call, or null. */
  #preview = null
  /** False while no device may be opened. After a reload, the panel is shown but waits for the user. */
  #started = false
  #showLevel = levelMeter($('level'))

  constructor(room, open) {
    this.#room = room
    const devices = this.#devices
    $('call').addEventListener('click', () => {
      this.#setOpen($('calling').hidden)
      if (!$('calling').hidden) this.#start()
      $('join').focus()
    })
    $('preview').addEventListener('click', () => {
      this.#start()
      $('join').focus()
    })
    $('join').addEventListener('click', () => this.#join())
    $('screen').addEventListener('click', () => (devices.wanted.screen ? devices.set({ screen: false }) : devices.shareScreen()))
    for (const kind of KINDS) {
      devices.ids[kind] = browserStorage.get(`starling-${kind}-device`)
      $(kind).addEventListener('click', () => {
        const on = !this.#isOn(kind)
        browserStorage.set(`starling-${kind}`, on ? 'on' : 'off')
        if (this.#started) devices.set({ [kind]: on })
        this.#show()
      })
      $(`${kind}-device`).addEventListener('change', ({ target }) => {
        browserStorage.set(`starling-${kind}-device`, target.value)
        devices.select(kind, target.value)
      })
    }
    const list = () => $('calling').hidden || listDevices(devices)
    navigator.mediaDevices.addEventListener('devicechange', list)
    devices.addEventListener('change', list)
    devices.addEventListener('change', () => this.#show())
    room.addEventListener('people', () => this.#show())
    addEventListener('pagehide', () => this.#leave())
    this.#setOpen(open || tabStorage.get(this.#openKey) === 'true')
  }

  get #openKey() {
    return `starling-calling-${this.#room.name}`
  }

  #isOn(kind) {
    return this.#started || kind === 'screen' ? this.#devices.wanted[kind] : browserStorage.get(`starling-${kind}`) !== 'off'
  }

  #start() {
    const choice = this.#started ? {} : { audio: this.#isOn('audio'), video: this.#isOn('video') }
    this.#started = true
    return this.#devices.set(choice)
  }

  #setOpen(open) {
    $('calling').hidden = !open
    $('call-problem').textContent = ''
    tabStorage.set(this.#openKey, open)
    this.#leave()
  }

  #leave() {
    this.#call?.leave()
    this.#call = window.starlingCall = null
    this.#started = false
    this.#devices.set({ audio: false, video: false, screen: false })
  }

  async #join() {
    if ($('call').disabled) return
    $('call').disabled = true
    // A disabled button would lose the focus.
    $('join').setAttribute('aria-disabled', true)
    $('call-problem').textContent = ''
    try {
      if (!globalThis.RTCPeerConnection) throw new Error('WebRTC is switched off in this browser')
      if (!this.#room.connected) throw new Error('the room is not connected')
      if (callersIn(this.#room) >= PARTICIPANTS_MAX) throw new Error(`it is limited to ${PARTICIPANTS_MAX} people`)
      // Browsers reveal all local addresses to ICE only while a device is open, so the devices come first.
      await this.#start()
      this.#call = window.starlingCall = await Call.join(this.#room, $('tiles'), this.#devices)
    } catch (error) {
      $('call-problem').textContent = `You cannot join the call: ${error.message}.`
    }
    $('call').disabled = false
    $('join').removeAttribute('aria-disabled')
    this.#show()
  }

  #show() {
    const { tracks, errors } = this.#devices, inCall = this.#call !== null, isOpen = !$('calling').hidden
    $('call').textContent = inCall ? 'Leave call' : isOpen ? 'Cancel' : callLabel(this.#room)
    if (inCall && document.activeElement === $('join')) $('audio').focus()
    $('join').hidden = $('preview-note').hidden = inCall
    $('preview').hidden = this.#started
    // Phones cannot share their screen.
    $('screen').hidden = !inCall || !navigator.mediaDevices.getDisplayMedia
    $('video').disabled = $('video-device').disabled = tracks.screen !== null
    for (const [kind, { start, stop }] of Object.entries(CONTROLS)) {
      $(kind).dataset.on = this.#isOn(kind)
      $(kind).lastChild.textContent = this.#isOn(kind) ? stop : start
    }
    const problems = Object.keys(CONTROLS).map(kind => problemText(kind, errors[kind])).join(' ').trim()
    // A screen reader announces every assignment.
    if ($('device-problem').textContent !== problems) $('device-problem').textContent = problems
    this.#showLevel(inCall ? null : tracks.audio)
    if (isOpen && !inCall) {
      this.#preview ??= addTile($('tiles'), { local: true })
      updateTile(this.#preview, this.#room.people.get(this.#room.id), 'preview', tracks.video ? [tracks.video] : [])
    } else {
      this.#preview?.remove()
      this.#preview = null
    }
  }
}

/** Makes the button show a running call, and lead to an address at which the browser permits calls. */
function offerHttps(room, exported) {
  const showLabel = () => { $('call').textContent = callLabel(room) }
  room.addEventListener('people', showLabel)
  showLabel()
  $('call').addEventListener('click', async () => {
    const { ordinary, selfSigned } = exported ? { ordinary: `https://${location.host}` } : await originsOf(room)
    const origin = selfSigned ?? ordinary, found = origin.startsWith('https:')
    const query = new URLSearchParams({ caller: nameOf(room.people.get(room.id)) })
    Object.assign($('secure-link'), { href: `${origin}${location.pathname}?${query}${location.hash}`, hidden: !found })
    $('secure-warning').hidden = !selfSigned
    $('secure-missing').hidden = found
    $('insecure').showModal()
  })
}

/** @param open whether to show the panel at once, which opens no device */
export function showCallPanel(room, { open, exported }) {
  if (navigator.mediaDevices) new CallPanel(room, open)
  else if (!isSecureContext) offerHttps(room, exported)
  else $('call').addEventListener('click', () => { $('error').textContent = 'You cannot call, because media devices are switched off in this browser.' })
  $('call').hidden = false
}
