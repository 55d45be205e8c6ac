// Presentation mode, which shows only the picture: full screen, or full window if the browser refuses.

export const inHall = () => document.body.classList.contains('hall');

/** Returns a function that toggles the mode. {@code changed} is called on every change, including those made by the browser. */
export function fullScreenSwitch(changed) {
  const set = on => {
    document.body.classList.toggle('hall', on);
    changed();
  };
  document.addEventListener('fullscreenchange', () => {
    if (!document.fullscreenElement && inHall()) {
      set(false);
    }
  });
  const toggle = async () => {
    set(!inHall());
    try {
      await (inHall() ? document.documentElement.requestFullscreen() : document.fullscreenElement && document.exitFullscreen());
    } catch {
      // Full screen was refused, so use the whole window.
    }
  };
  document.getElementById('leave-hall').addEventListener('click', toggle);
  document.addEventListener('keydown', event => {
    if (event.key === 'Escape' && inHall() && !document.querySelector('dialog[open]')) {
      toggle();
    }
  });
  return toggle;
}
