// The picture alone, as large as the screen; where the browser does not allow that, as large as its window.

export const inHall = () => document.body.classList.contains('hall');

/** A function that begins and ends it; {@code changed} is called for both, also when the browser ends it. */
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
      // The window is large enough.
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
