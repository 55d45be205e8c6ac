// The room's chat, which 'starling chat' shares.
import { short } from './cursors.js'
import { tabStorage } from './storage.js'

const $ = id => document.getElementById(id)
/** The number of messages that are shown at first, and that each request for earlier ones adds. */
const LINES_SHOWN = 200
const LINE_CHARS_MAX = 20000
/** The time in which the browser passes the first rows to a screen reader. */
const HISTORY_MS = 500
const isMessage = line => typeof line?.text === 'string'

// A link ends before control and formatting characters, which could make it look like another address.
const URL_PATTERN = /\bhttps?:\/\/[^\s<>"\p{C}]+/giu
const LINKS_MAX = 20

/** Removes the punctuation of the surrounding sentence from the end of a URL. */
function trimUrl(url) {
  let end = url.length, unopened = url.split(/[)\]]/).length - url.split(/[([]/).length
  while (".,;:!?'".includes(url[end - 1]) || (')]'.includes(url[end - 1]) && unopened-- > 0)) end--
  return url.slice(0, end)
}

/** Returns a link, or the text if it is invalid or has a user name, which could pose as the host. */
function linkTo(text) {
  try {
    const { href, username, password } = new URL(text)
    return username || password ? text : Object.assign(document.createElement('a'), { href, textContent: text, target: '_blank', rel: 'noopener noreferrer' })
  } catch {
    return text
  }
}

/** Splits a text into strings and links. */
function withLinks(text) {
  const parts = []
  let at = 0
  for (const match of [...text.matchAll(URL_PATTERN)].slice(0, LINKS_MAX)) {
    const url = trimUrl(match[0])
    parts.push(text.slice(at, match.index), linkTo(url))
    at = match.index + url.length
  }
  return [...parts, text.slice(at)]
}

function itemOf(room, line) {
  const item = document.createElement('li'), author = document.createElement('b'), time = document.createElement('time')
  room.withAuthor(line, name => { author.textContent = short(name, 64) || 'anonymous' })
  const at = new Date(typeof line.at === 'number' ? line.at : NaN)
  item.dataset.id = short(line.id, 64)
  // Visitors show different parts of the history, so cursors need an id.
  if (item.dataset.id) item.id = `line-${item.dataset.id}`
  item.dataset.time = Number.isNaN(at.getTime()) ? '' : at.toLocaleTimeString([], { hour: '2-digit', minute: '2-digit' })
  item.append(time, author, ...withLinks(line.text.slice(0, LINE_CHARS_MAX)))
  if (line.text.length > LINE_CHARS_MAX) item.append(` … and ${line.text.length - LINE_CHARS_MAX} more characters`)
  return item
}

/** Counts the messages that arrive while the end of the chat is out of sight, in a button and in the tab's title. */
function showUnread(room, chat, lines, list) {
  const title = document.title
  let unread = 0, synced = false
  const show = () => {
    $('unread').hidden = unread === 0
    $('unread').textContent = `${unread} new ${unread === 1 ? 'message' : 'messages'}`
    document.title = unread > 0 ? `(${unread}) ${title}` : title
  }
  const observer = new IntersectionObserver(entries => {
    if (entries.at(-1).isIntersecting && !document.hidden) unread = 0
    show()
  }, { rootMargin: '0px 0px -16px' })
  // An observer reports the state of a new target in the next frame, which a hidden tab does not have.
  const watchLastLine = () => {
    observer.disconnect()
    if (list.lastChild) observer.observe(list.lastChild)
    else unread = 0
    if (document.hidden || !list.lastChild) show()
  }
  // The messages of the first synchronization are old.
  room.addEventListener('synced', () => { synced = true })
  chat.observe(({ changes }, { local }) => {
    if (synced && !local) unread += changes.delta.flatMap(step => step.insert ?? []).filter(isMessage).length
    watchLastLine()
  })
  document.addEventListener('visibilitychange', watchLastLine)
  $('unread').addEventListener('click', () => {
    lines.scrollTop = lines.scrollHeight
    lines.parentElement.scrollIntoView({ block: 'end' })
    lines.focus({ preventScroll: true })
  })
}

function showComposer(room) {
  const input = $('line'), draftKey = `starling-draft-${room.name}`
  input.value ||= tabStorage.get(draftKey) ?? ''
  input.addEventListener('input', () => {
    const { value } = input
    tabStorage.set(draftKey, value)
    input.setCustomValidity(value.length > LINE_CHARS_MAX ? `A message has at most ${LINE_CHARS_MAX} characters, not ${value.length}. Use the shared text for longer ones.` : '')
  })
  $('say').addEventListener('submit', event => {
    event.preventDefault()
    if (input.value.trim()) room.say(input.value.trim())
    input.value = ''
    tabStorage.remove(draftKey)
  })
}

export function showChat(room, doc) {
  const chat = doc.getArray('chat'), lines = $('lines'), list = lines.querySelector('ol')
  let items = new Map(), showsEarlier = false
  const markUnsent = () => {
    const unsent = room.unsentLabels()
    for (const item of list.children) {
      const waits = unsent.has(item.dataset.id), label = waits ? 'not sent yet' : item.dataset.time
      item.classList.toggle('unsent', waits)
      if (item.firstChild.textContent !== label) item.firstChild.textContent = label
    }
  }
  const render = (more = 0) => {
    const isAtEnd = lines.scrollHeight - lines.scrollTop - lines.clientHeight < 40
    const all = chat.toArray().filter(isMessage), latest = Math.max(0, all.length - LINES_SHOWN)
    // New messages push out old ones only while nobody may be reading those.
    const oldest = showsEarlier || !isAtEnd ? all.findIndex(line => items.has(line)) : -1
    const start = oldest < 0 ? latest : Math.max(0, Math.min(oldest, latest) - more)
    $('earlier').hidden = start === 0
    $('earlier').textContent = `Show earlier messages (${start})`
    // Existing rows stay in place, so that a selection survives and a screen reader announces only the new ones.
    const shown = new Map(all.slice(start).map(line => [line, items.get(line) ?? itemOf(room, line)]))
    for (const [line, item] of items) if (!shown.has(line)) item.remove()
    items = shown
    let next = list.firstChild
    for (const item of items.values()) {
      if (item === next) next = item.nextSibling
      else list.insertBefore(item, next)
    }
    markUnsent()
    if (isAtEnd) lines.scrollTop = lines.scrollHeight
  }
  room.addEventListener('unsent', markUnsent)
  // The history is not announced.
  const announceSoon = () => setTimeout(() => lines.removeAttribute('aria-live'), HISTORY_MS)
  room.addEventListener('synced', announceSoon, { once: true })
  $('earlier').addEventListener('click', () => {
    const first = list.firstChild, top = first.getBoundingClientRect().top
    showsEarlier = true
    lines.setAttribute('aria-live', 'off')
    render(LINES_SHOWN)
    lines.scrollTop += first.getBoundingClientRect().top - top
    lines.focus({ preventScroll: true })
    announceSoon()
  })
  // Lines from this browser's storage may have been shown with the names that they claim.
  room.addEventListener('member', () => {
    list.replaceChildren()
    items.clear()
    render()
  }, { once: true })
  chat.observe(() => render())
  render()
  showUnread(room, chat, lines, list)
  showComposer(room)
}
