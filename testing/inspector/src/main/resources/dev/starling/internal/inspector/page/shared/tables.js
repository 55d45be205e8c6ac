// Tables that accompany the pictures, for accessibility and exact numbers.

const ROWS_MAX = 300;

/** Returns a table. Each column is [title, function from row to value, whether it is numeric]. */
export function table(caption, columns, rows, onRow) {
  const element = document.createElement('table');
  element.createCaption().textContent = rows.length > ROWS_MAX ? `${caption}: the first ${ROWS_MAX} of ${rows.length}` : caption;
  const head = element.createTHead().insertRow();
  for (const [title, , numeric] of columns) {
    const cell = document.createElement('th');
    cell.scope = 'col';
    cell.textContent = title;
    cell.className = numeric ? 'n' : '';
    head.append(cell);
  }
  const body = element.createTBody();
  for (const row of rows.slice(0, ROWS_MAX)) {
    const line = body.insertRow();
    for (const [, value, numeric] of columns) {
      const cell = line.insertCell();
      cell.textContent = value(row);
      cell.className = numeric ? 'n' : '';
    }
    if (onRow) {
      line.tabIndex = 0;
      line.addEventListener('click', () => onRow(row));
      line.addEventListener('keydown', event => { if (event.key === 'Enter') { onRow(row); } });
    }
  }
  return element;
}

/** Returns a function that fills a box while it is open, at most once per second. */
export function whileOpen(box, make) {
  const details = box.closest('details');
  let last = 0;
  const fill = () => {
    if (details.open && performance.now() - last > 1000) {
      last = performance.now();
      const top = box.scrollTop;
      const focused = [...box.querySelectorAll('tr')].indexOf(document.activeElement);
      box.replaceChildren(...[make()].flat());
      box.querySelectorAll('tr')[focused]?.focus({ preventScroll: true });
      box.scrollTop = top;
    }
  };
  details.addEventListener('toggle', () => { last = 0; fill(); });
  return fill;
}

export function element(name, text = '', className = '') {
  const made = document.createElement(name);
  made.textContent = text;
  made.className = className;
  return made;
}

export const counted = (count, what) => `${count} ${what}${count === 1 ? '' : 's'}`;
