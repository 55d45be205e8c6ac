// A few words for a moment, where they cover nothing that can be pressed.

let timer;

export function toast(text, ok = true, ms = ok ? 3500 : 7000) {
  const box = document.getElementById('toast');
  box.textContent = text;
  box.className = ok ? 'toast' : 'toast no';
  box.hidden = false;
  if (box.matches(':popover-open')) {
    box.hidePopover();
  }
  box.showPopover(); // Above a dialog, too.
  clearTimeout(timer);
  timer = setTimeout(() => { box.hidden = true; }, ms);
}
