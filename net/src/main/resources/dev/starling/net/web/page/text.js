// Keeps a <textarea> and a shared text the same.
import { UndoManager } from './yjs.js'

/** Where a place is after a change; `behind` says on which side of what was inserted at that very place. */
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

/** What stands between the beginning and the end that two texts have in common; where letters repeat, the caret tells which are new. */
const difference = (before, after, caret) => {
  const most = Math.min(before.length, after.length)
  let from = 0, rest = 0
  const endsAlike = limit => { while (rest < limit && before.at(-1 - rest) === after.at(-1 - rest)) rest++ }
  endsAlike(Math.min(most, after.length - caret))
  while (from < most - rest && before[from] === after[from]) from++
  endsAlike(most - from)
  // Letters of two units stay whole.
  if (from > 0 && /[\ud800-\udbff]/.test(before[from - 1])) from--
  if (rest > 0 && /[\udc00-\udfff]/.test(before.at(-rest))) rest--
  return { from, until: before.length - rest, put: after.slice(from, after.length - rest) }
}

/** One for each unit, also for what only programs write: an area has no pictures, and would drop carriage returns. */
const letters = text => text.toDelta().map(({ insert }) => (typeof insert === 'string' ? insert.replaceAll('\r', '␍') : '\ufffc')).join('')

export function bind(area, text) {
  // The browser forgets its own history whenever others write.
  const history = new UndoManager(text, { trackedOrigins: new Set([area]) })
  // An input method loses what it composes when the area is set, so others' changes wait here until it is done.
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
      // One by one: what others have put between them stays.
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
  area.addEventListener('keydown', event => {
    if (!(event.ctrlKey || event.metaKey) || event.altKey) return
    // On a keyboard without Latin letters the key's place counts.
    const letter = /^\P{ASCII}$/u.test(event.key) ? event.code.replace('Key', '') : event.key.toUpperCase()
    go(event, { Z: event.shiftKey ? 'redo' : 'undo', Y: 'redo' }[letter])
  })
  show(0)
  area.disabled = false
}
