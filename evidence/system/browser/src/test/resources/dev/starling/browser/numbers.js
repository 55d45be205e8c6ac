// The numbers of each view by name, as the page has written them and as the API tells them. Evaluated in the page, for NumbersTest.
// Of the page's own code only its way to ask is used.
async () => {
  const { get } = await import('/api.js');
  const ROWS = 300; // A table has so many at most.
  const $ = id => document.getElementById(id);
  const text = selector => document.querySelector(selector)?.textContent ?? 'not there';
  const all = selector => [...document.querySelectorAll(selector)];
  const rows = table => [...table?.tBodies[0].rows ?? []].map(row => [...row.cells].map(cell => cell.textContent));
  const fact = name => all('#tr-detail .facts div').find(each => each.firstChild.textContent === name)?.lastChild.textContent;
  const named = (prefix, lines) => lines.map(([name, ...rest]) => [`${prefix} ${name}`, rest.join(' ')]);
  // The page has its own labels for these rows, so only their sum is compared.
  const total = (name, lines) => [[name, sum(lines.map(([, count]) => Number(count)))]];
  const ms = value => value == null ? '–' : `${value.toFixed(value >= 100 ? 0 : 2)} ms`;
  const seconds = ns => `${(ns / 1e9).toFixed(3)} s`;
  const sum = numbers => numbers.reduce((one, other) => one + other, 0);
  const last = items => items.reduce((one, other) => other[3] > one[3] ? other : one);

  async function way(id) {
    const { spans } = await get('/api/trace/' + id);
    const byId = new Map(spans.map(span => [span.id, span]));
    const hop = span => byId.has(span.parent) ? 1 + hop(byId.get(span.parent)) : 0;
    const peers = spans.filter(span => span.peer >= 0 && !span.name.startsWith('not seen'));
    return { spans, hops: peers.map(hop), deepest: Math.max(...spans.map(hop)) };
  }

  const page = {
    network: () => [
      ['run', all('#run .chip').map(chip => chip.textContent).join(', ')],
      ...all('#numbers div').map(each => [each.firstChild.textContent, each.lastChild.textContent]),
      ...starling.store.clock.paused ? [['time', text('#time')]] : [],
      ['drawn', text('#net-alt').split(':')[0]],
      // Those beyond the table are read where a pointer on them would.
      ...named('peer', rows($('net-table').firstChild).map(([number, , , ...rest]) => [number, ...rest])),
      ...named('peer', [...starling.store.peers.values()].slice(ROWS).map(p => [p.number, p.id, p.address, p.nat, p.links, p.received, p.cached])),
      ['panel', rows(document.querySelector('#peer table')).slice(1).map(row => row[1]).join(' ')],
      ['neighbours', all('#peer .neighbours button').map(button => button.textContent).join(' ')],
      ...all('#log li').map(entry => [`answer to ${entry.querySelector('code').textContent}`, entry.lastChild.textContent.replace(/, by now .*/, '')]),
      ['spread', text('#spread-text')], ['seeds', /bootstrap node: (\d+)/.exec(text('#legend'))?.[1] ?? 0],
      ...all('#legend span').map(entry => /^hops? (\d+).*: (\d+)$/.exec(entry.textContent)).filter(Boolean).map(([, first, count]) => [`from hop ${first}`, count]),
    ],
    traces: () => [
      ['trace', text('#tr-list [aria-pressed=true] small')],
      ['waterfall', `${fact('Spans')} spans on ${fact('Nodes')} peers in ${fact('Duration')}; depth ${fact('Depth in hops')}`],
    ],
    snapshots: () => [
      ['snapshot', text('#sn-detail h2')], ['sum', text('#sn-detail .verdict:last-child').replace(/^\D*/, '').replace('instead of', 'of')],
      ...named('state of', rows(all('#sn-detail table').at(-2)).map(row => row.slice(0, 3))),
      ...named('channel', rows(all('#sn-detail table').at(-1)).map(([from, to, ...rest]) => [`${from} to ${to}`, ...rest])),
    ],
    charts: () => [
      ...named('item', rows(all('#ch-table table')[0]).map(row => row.slice(0, -1))),
      ['bars', [...starling.charts().delay ?? [], ...starling.charts().coverage ?? []].map(series => series.data.map(bar => bar?.value ?? bar).join(' ')).join(', ')],
    ],
    totals: () => [
      ...rows(all('#ch-table table')[1]).flatMap(([kind, ...counts]) => counts.map((count, index) => [`${kind} ${index}`, count])),
      ...total('lost', rows(all('#ch-table table')[2])), ...named('dropped', rows(all('#ch-table table')[3])),
    ],
  };

  const api = {
    async network({ run, summary, clock, timeNs, peers, links, asked, items }) {
      const peer = await get('/api/peer/7');
      const [id, , words, , delivered, of, , , max] = last(items);
      const { hops } = await way(id);
      return [
        ['run', `${run.world} world, random seed ${run.seed}, ${summary.peers} peers, topology ${run.topology}, ${run.transport}`],
        ['links', summary.links], ['pings', `${summary.pingsAnswered} of ${summary.pingsSent}`], ['median RTT', ms(summary.rttMsP50)],
        ['published', summary.published], ['delivered', summary.delivered], ...clock.paused ? [['time', seconds(timeNs)]] : [],
        ['drawn', `${peers.length} peers and ${links.length} links`], ...named('peer', peers),
        ['panel', `${peer.address} ${peer.natType === '-' ? 'not detected' : peer.natType} ${peer.links} ${peer.received} ${peer.cached}`], ['neighbours', peer.neighbours.join(' ')],
        ...asked.filter(row => row.length === 4).map(([, command, , answer]) => [`answer to ${command}`, answer]),
        ['seeds', run.transport === 'udp' ? 2 : 0],
        ['spread', `“${words}” has reached ${delivered} of ${of} after ${ms(max)}, over up to ${Math.max(...hops)} hops`],
        ...[...Map.groupBy(hops.filter(Boolean), hop => hop - (hop - 1) % Math.ceil(Math.max(...hops) / 7))].map(([first, some]) => [`from hop ${first}`, some.length]),
      ];
    },
    async traces({ items }) {
      const [id, , , , delivered, , , , max] = last(items);
      const [, , , durationNs, count, peers] = (await get('/api/traces')).traces.find(row => row[0] === id);
      const { spans, deepest } = await way(id);
      // A way is as long as the last one has waited, and leads to all who have it and the seeds between them.
      const there = 1 + delivered + spans.filter(span => span.peer < 0).length;
      return [['trace', `${ms(durationNs / 1e6)} · ${count} spans · ${peers} nodes`], ['waterfall', `${there} spans on ${there} peers in ${ms(max)}; depth ${deepest}`]];
    },
    async snapshots({ run }) {
      const [{ id, initiator, startNs, endNs, found, expected, processes, channels }] = (await get('/api/snapshots')).snapshots;
      const sorted = some => some.toSorted((one, other) => one[0] - other[0] || one[1] - other[1]).slice(0, ROWS);
      return [
        ['snapshot', `${run.transport === 'udp' ? 'Lai–Yang' : 'Chandy–Lamport'} snapshot ${id}, started by peer ${initiator}, took ${ms((endNs - startNs) / 1e6)}`], ['sum', `${found} of ${expected}`],
        ...named('state of', sorted(processes).map(([peer, cutNs, , tokens]) => [peer, seconds(cutNs), tokens])),
        ...named('channel', sorted(channels.filter(row => row[2] > 0)).map(([from, to, ...rest]) => [`${from} to ${to}`, ...rest])),
      ];
    },
    charts: ({ items }) => [
      ...named('item', items.map(([, from, words, , delivered, of, p50, p95, max, later]) => [words, from, `${delivered} of ${of}`, later, ms(p50), ms(p95), ms(max)])),
      ['bars', [...[6, 7, 8].map(column => items.map(item => item[column])), items.map(item => Math.round(1000 * item[4] / item[5]) / 10)].map(bars => bars.join(' ')).join(', ')],
    ],
    totals: ({ traffic, lost, drops }) => [
      ...traffic.flatMap(([kind, ...counts]) => counts.map((count, index) => [`${kind} ${index}`, count])),
      ...total('lost', Object.entries(lost)), ...named('dropped', Object.entries(drops)),
    ],
  };

  const texts = pairs => Object.fromEntries(pairs.map(([name, value]) => [name, String(value)]));
  window.numbersOf = {
    page: view => texts(page[view]()),
    api: async view => texts(await api[view](await get('/api/overview'))),
    async snapshot() {
      const [{ processes, channels, startNs, endNs }] = (await get('/api/snapshots')).snapshots;
      return [processes.length, sum(channels.map(row => row[2])), (endNs - startNs) / 1e6];
    },
  };
}
