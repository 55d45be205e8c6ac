// The editor of the shared text: CodeMirror with its Yjs binding, which also draws the other visitors' carets.
import { virtualTexts } from './anchors.js'
import { EditorView, insertNewline, keymap, placeholder, standardKeymap, yCollab, yUndoManagerKeymap } from './codemirror.js'
import { colourOf, nameOf } from './cursors.js'
import { UndoManager, createAbsolutePositionFromRelativePosition, createRelativePositionFromJSON } from './yjs.js'

/** Dragging a selection changes it in every frame, and each awareness state is a signed message among the peers. */
const CARET_MS = 100

/** Keeps one character for each unit of the shared text. The editor cannot show embeds, and would drop carriage returns. */
const displayed = insert => (typeof insert === 'string' ? insert.replaceAll('\r', '␍') : '\ufffc')

/** Adds the null fields that Yjs's own JSON form of a position omits. The binding fails without them, and then draws no caret again. */
const complete = ({ anchor, head }) => ({ anchor: createRelativePositionFromJSON(anchor), head: createRelativePositionFromJSON(head) })

/** Presents a room as the part of Yjs's Awareness that the binding uses. The binding trusts its input, so this class validates it. */
class CaretAwareness {
  #room
  #cursor = null
  #timer = 0
  #states = new Map()
  #listeners = new Set()

  constructor(room, doc) {
    this.#room = room
    this.doc = doc
    room.addEventListener('people', () => this.#refresh())
    this.#refresh()
  }

  getStates() {
    return this.#states
  }

  getLocalState() {
    return { cursor: this.#cursor }
  }

  setLocalStateField(_field, cursor) {
    this.#cursor = cursor
    this.#timer ||= setTimeout(() => {
      this.#timer = 0
      this.#room.show({ cursor: this.#cursor })
    }, CARET_MS)
  }

  on(_event, listener) {
    this.#listeners.add(listener)
  }

  off(_event, listener) {
    this.#listeners.delete(listener)
  }

  /** A position whose content has not arrived yet is valid. The binding shows it later. */
  #isValid(position) {
    try {
      // Resolving a position in another type would define that type.
      if ((position.tname ?? 'text') !== 'text') return false
      const resolved = createAbsolutePositionFromRelativePosition(createRelativePositionFromJSON(position), this.doc)
      return resolved === null || (Number.isInteger(resolved.index) && resolved.index >= 0 && resolved.index <= resolved.type.length)
    } catch {
      return false
    }
  }

  #refresh() {
    const states = [...this.#room.people]
      .filter(([client, state]) => client !== this.#room.id && state?.cursor && this.#isValid(state.cursor.anchor) && this.#isValid(state.cursor.head))
      .map(([client, state]) => [client, { cursor: complete(state.cursor), user: { name: nameOf(state), color: colourOf(state), colorLight: `${colourOf(state)}59` } }])
    // The binding keeps a caret's label while its colour is the same, so a renamed visitor's caret is removed first.
    this.#publish(states.filter(([client, { user }]) => (this.#states.get(client)?.user ?? user).name === user.name))
    this.#publish(states)
  }

  #publish(states) {
    if (JSON.stringify(states) === JSON.stringify([...this.#states])) return
    const updated = [...this.#states.keys(), ...states.map(([client]) => client)]
    this.#states = new Map(states)
    for (const listener of this.#listeners) listener({ added: [], updated, removed: [] })
  }
}

/** Replaces a selection with typed text. If Chromium did that itself, it would turn the label of a caret in the selection into text. */
function typeOverSelection({ inputType, data }, view) {
  if (inputType !== 'insertText' || data === null || view.composing || view.state.selection.main.empty) return false
  view.dispatch(view.state.replaceSelection(data), { userEvent: 'input.type', scrollIntoView: true })
  return true
}

/** Shows an editor for a shared text in the element `parent`. */
export function showEditor(room, text, parent) {
  // Observers run in order and share the event's delta, so the binding sees these replacements.
  text.observe(({ delta }) => {
    for (const step of delta) if (step.insert !== undefined) step.insert = displayed(step.insert)
  })
  const view = new EditorView({
    parent,
    doc: text.toDelta().map(({ insert }) => displayed(insert)).join(''),
    extensions: [
      keymap.of([...yUndoManagerKeymap, { key: 'Enter', run: insertNewline, shift: insertNewline }, ...standardKeymap]),
      EditorView.lineWrapping,
      EditorView.domEventHandlers({ beforeinput: typeOverSelection }),
      EditorView.contentAttributes.of({ id: 'text', 'aria-labelledby': 'text-title', tabindex: '0' }),
      placeholder('Write together'),
      // The binding adds itself as the only origin whose changes can be undone.
      yCollab(text, new CaretAwareness(room, text.doc), { undoManager: new UndoManager(text, { trackedOrigins: new Set() }) })
    ]
  })
  virtualTexts.set(parent, {
    indexAt: (x, y) => view.posAtCoords({ x, y }, false),
    rectOf: index => (index < view.state.doc.length && /\S/.test(view.state.sliceDoc(index, index + 1)) ? view.coordsForChar(index) : null)
  })
  return view
}
