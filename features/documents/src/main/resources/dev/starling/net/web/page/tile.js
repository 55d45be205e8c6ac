// One participant's picture in a call, or the preview before it.
import { colourOf, nameOf } from './cursors.js'

/** Appends a tile to the element `tiles`. A local tile plays no sound. */
export function addTile(tiles, { local = false } = {}) {
  const tile = document.getElementById('tile').content.firstElementChild.cloneNode(true)
  tile.classList.toggle('local', local)
  tile.querySelector('video').muted = local
  // The click on the tile's button also arrives here.
  tile.addEventListener('click', () => enlarge(tile, !tile.classList.contains('large')))
  return tiles.appendChild(tile)
}

/** Enlarges a tile in place of any other, or shrinks it. */
function enlarge(tile, isLarge) {
  for (const other of isLarge ? tile.parentElement.children : [tile]) {
    const large = other.classList.toggle('large', isLarge && other === tile)
    other.querySelector('button').textContent = large ? 'Shrink' : 'Enlarge'
  }
}

/** Shows a participant's awareness state and plays the tracks. A remote screen is enlarged while it is shared. */
export function updateTile(tile, state, note, tracks) {
  const video = tile.querySelector('video'), isScreen = state?.screen === true
  // The order of the tiles differs between visitors, so cursors need an id.
  tile.id = typeof state?.call === 'string' ? `tile-${state.call}` : ''
  tile.style.setProperty('--colour', colourOf(state))
  tile.title = tile.querySelector('figcaption').textContent = nameOf(state) + (note ? ` (${note})` : '')
  tile.dataset.initial = [...nameOf(state)][0]
  if (isScreen !== tile.classList.contains('screen') && !tile.classList.contains('local')) enlarge(tile, isScreen)
  tile.classList.toggle('screen', isScreen)
  tile.classList.toggle('pictured', tracks.some(track => track.kind === 'video'))
  const playing = video.srcObject?.getTracks() ?? []
  if (playing.length === tracks.length && tracks.every(track => playing.includes(track))) return
  // Chromium does not start an element whose stream gains only an audio track later, so the stream is replaced.
  video.srcObject = tracks.length > 0 ? new MediaStream(tracks) : null
}
