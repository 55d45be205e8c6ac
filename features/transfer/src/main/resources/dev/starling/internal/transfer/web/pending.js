// Stores the uploads that the server has not confirmed in IndexedDB, so that they outlast a reload or a closed tab.

/** Browsers copy a stored file, so only the name of a larger one is stored. */
const COPY_BYTES_MAX = 256 << 20;
const STORE = 'uploads';

const result = request => new Promise((done, failed) => {
  request.onsuccess = () => done(request.result);
  request.onerror = () => failed(request.error);
});

let database;

/** Runs one request in its own transaction. Without storage, uploads still work, and the page warns before it closes. */
async function run(request) {
  try {
    database ??= result(Object.assign(indexedDB.open('starling'), {
      onupgradeneeded: ({ target }) => target.result.createObjectStore(STORE, { keyPath: 'id' }),
    }));
    return await result(request((await database).transaction(STORE, 'readwrite').objectStore(STORE)));
  } catch {
    return undefined;
  }
}

/** Stores an upload for the visitor with this key. The name is stored first, because the copy may exceed the quota. */
export function remember(id, file, key) {
  const record = { id, name: file.name, key };
  run(store => store.put(record));
  if (file.size <= COPY_BYTES_MAX) {
    run(store => store.put({ ...record, file }));
  }
}

export const forget = id => run(store => store.delete(id));

/** Returns the stored uploads as {id, name, key, file}, where the file may be missing. */
export const remembered = async () => await run(store => store.getAll()) ?? [];
