// Binds a <textarea> to a shared text.
import { UndoManager } from './yjs.js'

/** Maps a position through a change. `behind` selects the side of an insertion at that position. */
const moved = (place, delta, behind) => {
  let index = 0
  for (const { retain = 0, insert = '', delete: gone = 0 } of delta) {
    const come = typeof insert === 'string' ? insert.length : 1
    index += retain
    if (place > index || (place === index && behind)) place = Math.max(index, place - gone) + come
    index += come
  }
  return place
}

/** Returns the difference between the common prefix and suffix of two texts. The caret resolves repeated characters. */
const difference = (before, after, caret) => {
  const most = Math.min(before.length, after.length)
  let from = 0, rest = 0
  const endsAlike = limit => { while (rest < limit && before.at(-1 - rest) === after.at(-1 - rest)) rest++ }
  endsAlike(Math.min(most, after.length - caret))
  while (from < most - rest && before[from] === after[from]) from++
  endsAlike(most - from)
  // Surrogate pairs are not split.
  if (from > 0 && /[\ud800-\udbff]/.test(before[from - 1])) from--
  if (rest > 0 && /[\udc00-\udfff]/.test(before.at(-rest))) rest--
  return { from, until: before.length - rest, put: after.slice(from, after.length - rest) }
}

/** Keeps one character per unit of the shared text. A textarea cannot show embeds and would drop carriage returns. */
const letters = text => text.toDelta().map(({ insert }) => (typeof insert === 'string' ? insert.replaceAll('\r', '␍') : '\ufffc')).join('')

/** Returns 'undo' or 'redo' if a key event is the shortcut for it. */
export function historyAction(event) {
  if (!(event.ctrlKey || event.metaKey) || event.altKey) return undefined
  // On a non-Latin keyboard, the key's physical position counts.
  const letter = /^\P{ASCII}$/u.test(event.key) ? event.code.replace('Key', '') : event.key.toUpperCase()
  return { Z: event.shiftKey ? 'redo' : 'undo', Y: 'redo' }[letter]
}

export function bind(area, text) {
  // The browser's own undo history is cleared by every remote edit.
  const history = new UndoManager(text, { trackedOrigins: new Set([area]) })
  // Setting the value would cancel an IME composition, so remote changes wait until it ends.
  let composing = false, unshown = [], shown = ''
  const now = (place, behind = false) => unshown.reduce((at, delta) => moved(at, delta, behind), place)

  const show = (from, until = from) => {
    const { scrollTop, selectionDirection } = area
    unshown = []
    shown = letters(text)
    if (area.value === shown) return
    area.value = shown
    area.setSelectionRange(from, until, selectionDirection)
    area.scrollTop = scrollTop
  }
  const typed = () => {
    if (composing) return
    if (area.value === shown) return show(now(area.selectionStart), now(area.selectionEnd))
    const { from, until, put } = difference(shown, area.value, area.selectionEnd), at = now(from)
    text.doc.transact(() => {
      if (!unshown.length) text.delete(from, until - from)
      // Characters are deleted singly, so that remote insertions between them survive.
      else for (let i = until - 1; i >= from; i--) text.delete(now(i, true), Math.max(0, now(i + 1) - now(i, true)))
      text.insert(at, put)
    }, area)
    show(at + area.selectionEnd - from)
  }

  area.addEventListener('input', typed)
  area.addEventListener('compositionstart', () => { composing = true })
  area.addEventListener('compositionend', () => {
    composing = false
    typed()
  })
  text.observe(({ delta }, { origin }) => {
    if (origin === area) return
    unshown.push(delta)
    if (origin === history) show(delta.reduce((end, step) => end + (step.retain ?? step.insert?.length ?? 0), 0))
    else if (!composing) show(now(area.selectionStart), now(area.selectionEnd))
  })

  const go = (event, way) => {
    if (!way || composing) return
    event.preventDefault()
    history[way]()
  }
  area.addEventListener('beforeinput', event => go(event, { historyUndo: 'undo', historyRedo: 'redo' }[event.inputType]))
  area.addEventListener('keydown', event => go(event, historyAction(event)))
  show(0)
  area.disabled = false
}
