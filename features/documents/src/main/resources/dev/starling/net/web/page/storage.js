// Web Storage that does not throw. A browser may deny storage altogether, or reject a value that exceeds its quota.

function guarded(area) {
  const attempt = (action, otherwise) => {
    try {
      return action(globalThis[area])
    } catch {
      return otherwise
    }
  }
  return {
    get: key => attempt(storage => storage.getItem(key), null),
    /** Returns whether the value was stored. */
    set: (key, value) => attempt(storage => {
      storage.setItem(key, value)
      return true
    }, false),
    remove: key => attempt(storage => storage.removeItem(key)),
    keys: () => attempt(Object.keys, [])
  }
}

/** Outlasts the tab, and is shared by all tabs of the origin. */
export const browserStorage = guarded('localStorage')
/** Outlasts a reload of this tab. */
export const tabStorage = guarded('sessionStorage')
