// The answering side of each protocol of the checks.
import { digest, flood, turn, write } from './streams.mjs'

export const ECHO = '/echo/1.0.0'
export const PERF = '/perf/1.0.0'
export const DIGEST = '/starling/pattern/digest/1.0.0'
export const RESET = '/starling/pattern/reset/1.0.0'
export const DRIP = '/starling/pattern/drip/1.0.0'
export const SINK = '/starling/pattern/sink/1.0.0'
export const STALL = '/starling/pattern/stall/1.0.0'

/** @param released resolves when stalled streams may be read */
export function handlers (released) {
  return {
    async [ECHO] (stream, incoming) {
      for await (const piece of incoming) await write(stream, piece)
      await stream.close()
    },

    async [PERF] (stream, incoming) {
      const wanted = Number((await incoming.exactly(8)).readBigUInt64BE())
      while (await incoming.next() !== null) { /* the upload is only counted by its sender */ }
      await flood(stream, wanted)
      await stream.close()
    },

    async [DIGEST] (stream, incoming) {
      const { sha256, bytes } = await digest(incoming)
      await write(stream, Buffer.from(`${sha256} ${bytes}\n`))
      await stream.close()
    },

    async [SINK] (stream, incoming) {
      while (await incoming.next() !== null) { /* how much it was is reported with the end */ }
      await stream.close()
    },

    async [RESET] (stream, incoming) {
      const after = Number((await incoming.exactly(8)).readBigUInt64BE())
      await incoming.exactly(after)
      stream.abort(new Error('reset as asked for'))
      return 'reset as asked for'
    },

    async [DRIP] (stream, incoming) {
      for await (const piece of incoming) {
        for (let i = 0; i < piece.length; i++) {
          await write(stream, piece.subarray(i, i + 1))
          if (i % 16 === 0) await turn()
        }
      }
      await stream.close()
    },

    async [STALL] (stream, incoming) {
      stream.pause()
      await released()
      stream.resume()
      const { sha256, bytes } = await digest(incoming)
      await write(stream, Buffer.from(`${sha256} ${bytes}\n`))
      await stream.close()
    }
  }
}
