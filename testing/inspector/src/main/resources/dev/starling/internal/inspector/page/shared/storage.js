// Web Storage, with a fallback in memory for browsers that deny it.

function open(area) {
  try {
    globalThis[area].getItem('');
    return globalThis[area];
  } catch {
    const values = new Map();
    return { getItem: key => values.get(key) ?? null, setItem: (key, value) => values.set(key, String(value)) };
  }
}

export const browserStorage = open('localStorage');
export const tabStorage = open('sessionStorage');

/** Restores these checkboxes and lists after a reload. Their listeners must already be registered. */
export function rememberControls(...ids) {
  for (const id of ids) {
    const control = document.getElementById(id);
    const property = control.type === 'checkbox' ? 'checked' : 'value';
    const key = `starling-control-${id}`;
    const stored = JSON.parse(tabStorage.getItem(key));
    if (stored !== null && (!control.options || [...control.options].some(option => option.value === stored))) {
      control[property] = stored;
      control.dispatchEvent(new Event('change'));
    }
    control.addEventListener('change', () => tabStorage.setItem(key, JSON.stringify(control[property])));
  }
}
