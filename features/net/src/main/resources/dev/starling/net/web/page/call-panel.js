// The controls of a call. The user chooses the devices before any of them is opened, and the browser remembers the choice.
import { Call, PARTICIPANTS_MAX } from './call.js'
import { Devices, KINDS } from './devices.js'
import { browserStorage, tabStorage } from './storage.js'

const $ = id => document.getElementById(id)
const DEVICE_ERRORS = {
  NotAllowedError: "not permitted; allow it in the browser's settings for this site",
  NotFoundError: 'not found',
  NotReadableError: 'cannot be opened; another program may be using it'
}

export function showCallPanel(room) {
  // Browsers permit the microphone only on https pages and on localhost.
  if (!navigator.mediaDevices) return
  const devices = new Devices(), openKey = `starling-calling-${room.name}`
  const isChosen = kind => browserStorage.get(`starling-${kind}`) !== 'off'
  const callers = () => [...room.people.values()].filter(state => state?.call).length
  let call = null

  const show = () => {
    $('call').textContent = call ? 'Leave call' : !$('calling').hidden ? 'Cancel' : callers() ? `Join call (${callers()})` : 'Call'
    $('join').hidden = Boolean(call)
    for (const kind of KINDS) {
      const error = devices.errors[kind]
      if (error) $(kind).checked = false
      $(`${kind}-problem`).textContent = error ? `(${DEVICE_ERRORS[error.name] ?? error.message})` : ''
    }
  }
  const setOpen = open => {
    $('calling').hidden = !open
    $('call-problem').textContent = ''
    tabStorage.set(openKey, open)
    for (const kind of KINDS) $(kind).checked = isChosen(kind)
    show()
  }
  const leave = () => {
    call?.leave()
    call = window.starlingCall = null
    devices.set({ audio: false, video: false })
  }

  $('call').addEventListener('click', () => {
    leave()
    setOpen($('calling').hidden)
    $('join').focus()
  })
  $('join').addEventListener('click', async () => {
    $('call').disabled = $('join').disabled = true
    $('call-problem').textContent = ''
    try {
      if (!globalThis.RTCPeerConnection) throw new Error('WebRTC is switched off in this browser')
      if (!room.connected) throw new Error('the room is not connected')
      if (callers() >= PARTICIPANTS_MAX) throw new Error(`it is limited to ${PARTICIPANTS_MAX} people`)
      // Browsers reveal all local addresses to ICE only while a device is open, so the devices come first.
      await devices.set({ audio: $('audio').checked, video: $('video').checked })
      call = window.starlingCall = await Call.join(room, $('tiles'), devices)
    } catch (error) {
      leave()
      $('call-problem').textContent = `You cannot join the call: ${error.message}.`
    }
    $('call').disabled = $('join').disabled = false
    show()
  })
  for (const kind of KINDS) {
    $(kind).addEventListener('change', () => {
      browserStorage.set(`starling-${kind}`, $(kind).checked ? 'on' : 'off')
      if (call || $('join').disabled) devices.set({ [kind]: $(kind).checked })
    })
  }
  addEventListener('pagehide', leave)
  devices.addEventListener('change', show)
  room.addEventListener('people', show)
  $('call').hidden = false
  // After a reload during a call, the page offers to join again, but opens no device by itself.
  setOpen(tabStorage.get(openKey) === 'true')
}
