// Reads invitations as people pass them on: inside a sentence, with its punctuation, or cut off.

/** Decodes a part of a URL. A malformed escape leaves the text as it is. */
export function decoded(text) {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

/** Returns the passwords that a URL's fragment may stand for, beginning with the exact one. */
export function passwordsInFragment(fragment) {
  const exact = decoded(fragment.replace(/^#/, ''))
  return [...new Set([exact, exact.trim().replace(/[\p{P}>`]+$/u, '') || exact])]
}

/** Returns the invitation link in a text, or null. */
export function linkIn(text) {
  try {
    return new URL(/\bhttps?:\/\/[^\s#]+#\S+/i.exec(text)[0])
  } catch {
    return null
  }
}

/** Returns the passwords that a typed or pasted text may stand for. It may be a password, a link, or the command for another peer. */
export function passwordsIn(text) {
  const fragment = linkIn(text)?.hash ?? /^\s*\S+\/\S*(#\S+)\s*$/.exec(text)?.[1]
  const variable = /\bSTARLING_SECRET ?= ?['"]?([^\s'";]+)/.exec(text)?.[1]
  const embedded = fragment ? passwordsInFragment(fragment) : variable ? [variable] : []
  return [...new Set([...embedded, text, text.trim(), ...passwordsInFragment(text.trim())])]
}
