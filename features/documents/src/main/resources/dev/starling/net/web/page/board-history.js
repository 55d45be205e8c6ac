// The undo history of one visitor's drawing. It recognizes polylines by their coordinates. Yjs's UndoManager recognizes them by
// their ids, and so loses a stroke that another visitor has erased and restored.

export const isPiece = piece => Array.isArray(piece) && piece.length >= 5 && piece.every(Number.isFinite)

/** Groups ascending indexes into runs without a gap, as [first, length]. */
function runsOf(indexes) {
  const runs = []
  for (const index of indexes) {
    const last = runs.at(-1)
    if (last && last[0] + last[1] === index) last[1]++
    else runs.push([index, 1])
  }
  return runs
}

/** A step has the pieces that it `added`, and the runs that it `removed` as [index, pieces], in the order of their removal. */
const newStep = () => ({ added: [], removed: [] })

export class BoardHistory {
  #board
  #onChange
  #stacks = { undo: [], redo: [] }
  #current = null
  /** The pieces on the board as strings, or null until they are needed again. */
  #present = null

  constructor(board, onChange) {
    this.#board = board
    this.#onChange = onChange
    board.observe(({ changes: { delta } }) => {
      if (delta.some(step => step.delete)) this.#present = null
      for (const piece of delta.flatMap(step => step.insert ?? []).filter(isPiece)) this.#present?.add(String(piece))
      onChange()
    })
  }

  /** Makes the following changes a step of their own. */
  beginStep() {
    this.#current = null
  }

  #record(change) {
    if (!this.#current) this.#stacks.undo.push((this.#current = newStep()))
    this.#stacks.redo = []
    this.#board.doc.transact(() => change(this.#current))
  }

  add(piece) {
    this.#record(step => {
      step.added.push(piece)
      this.#board.push([piece])
    })
  }

  /** Removes the pieces at these ascending indexes. */
  remove(indexes) {
    if (indexes.length > 0) this.#record(step => this.#remove(indexes, step))
  }

  #remove(indexes, step) {
    const pieces = this.#board.toArray()
    for (const [first, length] of runsOf(indexes).reverse()) {
      step.removed.push([first, pieces.slice(first, first + length).filter(isPiece)])
      this.#board.delete(first, length)
    }
  }

  /** A step whose strokes another visitor has erased is passed over but kept, because that visitor may restore them. */
  #next(action) {
    const isPresent = piece => (this.#present ??= new Set(this.#board.toArray().filter(isPiece).map(String))).has(String(piece))
    return this.#stacks[action].findLastIndex(step => step.removed.length > 0 || step.added.some(isPresent))
  }

  /** The action is 'undo' or 'redo'. */
  can(action) {
    return this.#next(action) >= 0
  }

  run(action) {
    if (!this.can(action)) return
    const [step] = this.#stacks[action].splice(this.#next(action), 1), inverse = newStep(), board = this.#board
    this.#stacks[action === 'undo' ? 'redo' : 'undo'].push(inverse)
    this.beginStep()
    board.doc.transact(() => {
      this.#remove(this.#indexesOf(step.added), inverse)
      for (const [index, pieces] of step.removed.reverse()) {
        board.insert(Math.min(index, board.length), pieces)
        for (const piece of pieces) inverse.added.push(piece)
      }
    })
    this.#onChange()
  }

  /** Finds each piece once, because two visitors may have drawn the same dot. */
  #indexesOf(wanted) {
    const counts = new Map(), pieces = this.#board.toArray(), indexes = []
    for (const key of wanted.map(String)) counts.set(key, (counts.get(key) ?? 0) + 1)
    for (let index = pieces.length - 1; index >= 0; index--) {
      const key = isPiece(pieces[index]) && String(pieces[index])
      if (!counts.get(key)) continue
      counts.set(key, counts.get(key) - 1)
      indexes.push(index)
    }
    return indexes.reverse()
  }
}
