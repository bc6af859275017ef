'use strict';
// Polls the operator every second and renders the response. All text is inserted as text nodes, never as markup.

const POLL_INTERVAL_MS = 1000;
const REQUEST_TIMEOUT_MS = 4000;
const MOVES_LISTED = 24;

const $ = id => document.getElementById(id);
const SVG = 'http://www.w3.org/2000/svg';

let chosen = clusterFromUrl(); // namespace/name
let ring = null; // ring of the selected cluster: {key, epoch, table}
let drawn = ''; // state of the last ring drawing, to skip unchanged redraws
let listedBackups = ''; // state of the table of backups, to skip unchanged redraws
let found = null; // {partition} of the key that was looked up
let lastGood = null; // time of the last successful poll

/** Returns the cluster selected in the URL fragment. */
function clusterFromUrl() {
  try {
    return decodeURIComponent(location.hash.slice(1));
  } catch (e) {
    return '';
  }
}

// --- polling

async function getJson(path) {
  let answer;
  try {
    answer = await fetch(path, { cache: 'no-store', signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
  } catch (e) {
    throw { away: true, detail: 'no response' };
  }
  let body;
  try {
    body = await answer.json();
  } catch (e) {
    throw { away: true, detail: 'response ' + answer.status + ' is not JSON' };
  }
  if (!answer.ok) throw body;
  return body;
}

const path = key => 'clusters/' + key.split('/').map(encodeURIComponent).join('/');

async function fetchCluster() {
  const list = (await getJson('clusters')).clusters.map(each => each.namespace + '/' + each.cluster);
  updateClusterList(list);
  if (list.length === 0) {
    return null;
  }
  if (!list.includes(chosen)) {
    chosen = list[0];
    $('clusters').value = chosen;
  }
  const key = chosen;
  const cluster = await getJson(path(key));
  if (cluster.ringEpoch === 0) {
    ring = null;
  } else if (ring === null || ring.key !== key || ring.epoch !== cluster.ringEpoch) {
    const table = await getJson(path(key) + '/ring');
    ring = { key, epoch: table.epoch, table };
  }
  return cluster;
}

async function poll() {
  try {
    const cluster = await fetchCluster();
    lastGood = new Date();
    if (cluster === null) {
      $('main').hidden = true;
      setStatus('live', 'live');
      notice('This operator does not manage any KvCluster yet.', true);
    } else {
      show(cluster);
    }
  } catch (problem) {
    showError(problem);
  }
  setTimeout(poll, POLL_INTERVAL_MS);
}

// --- connection status

function setStatus(kind, text) {
  document.body.className = kind;
  $('lifeText').textContent = text;
}

function notice(text, mild) {
  $('notice').hidden = text === '';
  $('notice').className = mild ? 'warn' : '';
  if ($('notice').textContent !== text) $('notice').textContent = text;
}

function showError(problem) {
  if (problem.reason === 'STANDBY') {
    $('main').hidden = true;
    setStatus('old', 'standby');
    notice('This operator replica is a standby. ' + (problem.leader
      ? 'Pod ' + problem.leader + ' is the leader: kubectl port-forward pod/' + problem.leader + ' 8080'
      : 'No leader is known yet.'), true);
    return;
  }
  if (problem.reason === 'CLUSTER_NOT_FOUND') {
    ring = null; // it was deleted between two requests
    return;
  }
  setStatus('away', problem.away ? 'operator unreachable' : 'no response');
  notice((problem.away ? 'The operator is not responding' : problem.detail || String(problem))
    + (lastGood ? '; showing data from ' + lastGood.toLocaleTimeString() + '.' : '.')
    + (problem.away ? ' Storage nodes keep serving without it.' : ''), false);
}

function updateClusterList(list) {
  const select = $('clusters');
  const had = [...select.options].map(option => option.value);
  $('which').hidden = list.length < 2;
  if (had.join() === list.join()) return;
  select.replaceChildren(...list.map(key => {
    const option = make('option', '', key);
    option.value = key;
    return option;
  }));
  select.value = list.includes(chosen) ? chosen : list[0] || '';
}

// --- rendering

function make(tag, className, ...inside) {
  const element = document.createElement(tag);
  if (className) element.className = className;
  element.append(...inside);
  return element;
}

function ago(since, now) {
  if (!since) return '–';
  const seconds = Math.max(0, (now - Date.parse(since)) / 1000);
  if (seconds < 60) return Math.round(seconds) + ' s';
  if (seconds < 3600) return Math.round(seconds / 60) + ' min';
  return seconds < 172800 ? Math.round(seconds / 3600) + ' h' : Math.round(seconds / 86400) + ' d';
}

function size(bytes) {
  if (bytes === undefined) return '–';
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let unit = 0;
  let n = bytes;
  while (n >= 1024 && unit < units.length - 1) { n /= 1024; unit++; }
  return (n < 10 && unit > 0 ? n.toFixed(1) : Math.round(n)) + ' ' + units[unit];
}

function show(cluster) {
  const now = Date.now();
  $('main').hidden = false;
  document.title = cluster.cluster + ': ' + cluster.phase + ' – kvcluster';
  if (cluster.stale) {
    setStatus('old', 'stale');
    notice('This data may be out of date: ' + cluster.staleBecause + '. Last observed at '
      + new Date(cluster.observedAt).toLocaleTimeString() + '.', true);
  } else {
    setStatus('live', 'live, ' + new Date(now).toLocaleTimeString());
    notice('', true);
  }
  facts(cluster);
  blockers(cluster.blockedBy, now);
  const colours = colouring(cluster.nodes);
  members(cluster, colours, now);
  operation(cluster.operation, now);
  moves(cluster);
  restore(cluster.restore);
  link(cluster);
  recovery(cluster);
  conditions(cluster.conditions, now);
  draw(cluster, colours);
}

function facts(cluster) {
  const members = cluster.nodes.filter(node => node.state !== 'PENDING');
  const up = members.filter(node => node.status === 'UP').length;
  const fact = (name, value, kind) => make('div', '', make('b', kind || '', String(value)), make('span', '', name));
  $('facts').replaceChildren(
    fact(cluster.namespace + '/' + cluster.cluster, cluster.phase, cluster.phase === 'Ready' ? 'good' : 'warn'),
    fact('members up', up + ' of ' + members.length, up === members.length ? 'good' : 'bad'),
    fact('ring epoch', cluster.ringEpoch),
    fact('partitions', cluster.partitions),
    fact('replication factor', cluster.replicationFactor ?? '–'),
    fact('read/write quorum', cluster.quorums ?? '–'),
    fact('under-replicated', cluster.underReplicatedPartitions, cluster.underReplicatedPartitions ? 'bad' : 'good'),
    fact('moving', cluster.movesInAll),
    ...cluster.conditions.filter(each => health(each) !== 'good')
      .map(each => fact(each.reason, each.type + ' ' + each.status, health(each))));
}

function blockers(list, now) {
  $('blocked').hidden = list.length === 0;
  $('blockers').replaceChildren(...list.map(each => make('li', '',
    make('b', '', each.check), each.object + ': ' + each.message,
    make('div', 'quiet', (each.since ? 'for ' + ago(each.since, now) + '; ' : '') + 'remedy: ' + each.remedy))));
}

/** One hue for each zone, shades of it for its members; without zones a hue for each member. */
function colouring(nodes) {
  const zones = [...new Set(nodes.map(node => node.zone))].sort();
  const byMember = zones.length < 2;
  const groups = byMember ? nodes.map(node => node.name) : zones;
  const colours = new Map();
  for (const node of nodes) {
    const group = groups.indexOf(byMember ? node.name : node.zone);
    const peers = byMember ? [node] : nodes.filter(other => other.zone === node.zone);
    const shade = peers.length < 2 ? 0.5 : peers.indexOf(node) / (peers.length - 1);
    const hue = Math.round(210 + 360 * group / groups.length) % 360;
    colours.set(node.name, `hsl(${hue} 55% ${Math.round(40 + 28 * shade)}%)`);
  }
  return colours;
}

/** Returns a table cell. Narrow screens show its name in place of the table's header. */
function cell(name, className, ...inside) {
  const td = make('td', className, ...inside);
  if (name) td.dataset.name = name;
  return td;
}

function members(cluster, colours, now) {
  const kinds = { UP: 'good', DOWN: 'bad', UNKNOWN: 'warn' };
  $('members').tBodies[0].replaceChildren(...cluster.nodes.map(node => {
    const swatch = make('span', 'swatch');
    swatch.style.background = colours.get(node.name);
    const behind = node.ringEpoch < cluster.ringEpoch;
    const row = make('tr', '',
      cell('', '', swatch, node.name, make('small', '', [node.zone, node.address].filter(Boolean).join(' · '))),
      cell('', kinds[node.status], node.status, make('small', '', node.since ? 'for ' + ago(node.since, now) : '')),
      cell('State', node.state === 'NORMAL' ? '' : 'warn', node.state,
        make('small', '', node.phase && node.phase !== 'SERVING' ? node.phase + (node.phaseMessage ? ': ' + node.phaseMessage : '') : node.warmingUp ? 'warming up' : '')),
      cell('Partitions', 'n', String(node.partitions), make('small', '', 'primary for ' + node.primaryPartitions)),
      cell('Leads', 'n', node.leads === undefined ? '–' : String(node.leads),
        make('small', '', node.lag ? node.lag + ' entries behind' : '')),
      cell('Epoch', 'n' + (behind ? ' warn' : ''), String(node.ringEpoch)),
      cell('Last heartbeat', 'n', ago(node.lastHeartbeat, now)),
      cell('Keys', 'n', node.keys === undefined ? '–' : node.keys.toLocaleString()),
      cell('Disk free', 'n', size(node.diskFreeBytes)));
    row.dataset.member = node.name;
    row.dataset.status = node.status;
    return row;
  }));
}

/** Describes the replicas that a move removes and adds. A move with the same members changes only quorums. */
function describeMove(move) {
  const leave = move.from.filter(name => !move.to.includes(name));
  const join = move.to.filter(name => !move.from.includes(name));
  if (leave.length + join.length === 0) return move.from.join(', ') + ' (quorum change)';
  return (leave.join(', ') || 'added') + ' → ' + (join.join(', ') || 'removed');
}

function operation(under, now) {
  const box = $('operation');
  box.hidden = !under;
  if (!under) return;
  box.querySelector('b').textContent = under.type;
  box.querySelector('span').textContent = 'to ' + under.goal;
  const bar = box.querySelector('progress');
  bar.max = Math.max(1, under.copiesTotal);
  bar.value = under.copiesDone;
  box.querySelector('p').textContent = under.copiesDone + ' of ' + under.copiesTotal + ' replicas copied, about ' + size(under.bytesLeft) + ' left'
    + (under.since ? '; for ' + ago(under.since, now) : '') + (under.blockedBy ? '; waiting for: ' + under.blockedBy : '');
}

function moves(cluster) {
  const all = cluster.movesInAll;
  const phases = {};
  cluster.moves.forEach(move => { phases[move.phase] = (phases[move.phase] || 0) + 1; });
  const counted = Object.entries(phases).map(([phase, n]) => n + ' ' + phase).join(', ');
  $('movesText').textContent = all === 0 ? 'No partitions are moving.'
    : all + (all === 1 ? ' partition is moving' : ' partitions are moving')
      + (all > cluster.moves.length ? '; of the first ' + cluster.moves.length : '') + ': ' + counted + '.';
  const listed = cluster.moves.slice(0, MOVES_LISTED).map(move => make('li', '',
    make('b', '', move.partition), move.phase, make('div', 'quiet', describeMove(move))));
  if (all > listed.length) listed.push(make('li', 'quiet', 'and ' + (all - listed.length) + ' more'));
  $('moves').replaceChildren(...listed);
}

function restore(status) {
  const box = $('restore');
  box.hidden = !status;
  if (!status) return;
  const phase = box.querySelector('b');
  phase.textContent = status.phase;
  phase.className = { Completed: 'good', Failed: 'bad' }[status.phase] || 'warn';
  box.querySelector('span').textContent = status.message || '';
  const bar = box.querySelector('progress');
  bar.hidden = status.percent === undefined || status.phase === 'Completed';
  bar.value = status.percent ?? 0;
  box.querySelector('p').textContent = [
    status.partitions && (status.loadedPartitions ?? 0) + ' of ' + status.partitions + ' partitions',
    status.completeUntil && 'complete until ' + status.completeUntil,
    status.sourceClusterId && 'source cluster ' + status.sourceClusterId].filter(Boolean).join('; ');
}

/** The condition exists without status.link while a requested link is pending or refused. */
function link(cluster) {
  const box = $('link');
  const linked = cluster.conditions.find(each => each.type === 'Linked');
  box.hidden = !linked;
  if (!linked) return;
  const state = box.querySelector('b');
  state.textContent = linked.reason;
  state.className = { InSync: 'good', Drained: 'good', Disconnected: 'bad', Refused: 'bad' }[linked.reason] || 'warn';
  box.querySelector('span').textContent = linked.message;
  box.querySelector('p').textContent = cluster.link ? describeLink(cluster.link) : '';
}

/** The lag is rounded down, and its first step is 5 seconds. */
function describeLink(status) {
  const other = status.remoteCluster ? status.remoteCluster + ' at ' + status.address : status.address;
  return [status.role + ' of ' + other,
    status.lagSeconds !== undefined && (status.lagSeconds ? 'lag at least ' + status.lagSeconds + ' s' : 'lag below 5 s'),
    'replication ' + status.replication,
    status.id && 'link ' + status.id].filter(Boolean).join('; ');
}

/** Times stay in RFC 3339 format, so that they can be copied into a restore. */
function describeWindow(status, recoverable) {
  if (!recoverable) return 'The cluster has no archive now.';
  const current = recoverable.status === 'True';
  const range = status.earliestRecoveryTime
    ? 'Point-in-time recovery from ' + status.earliestRecoveryTime + (current ? ' until now.' : '.')
    : 'The earliest recovery point is not known yet.';
  return range + (current ? '' : ' Recent writes may not be archived (' + recoverable.reason + ').')
    + (status.nextScheduleTime ? ' Next scheduled backup: ' + status.nextScheduleTime + '.' : '');
}

function recovery(cluster) {
  const recoverable = cluster.conditions.find(each => each.type === 'Recoverable');
  $('recovery').hidden = !recoverable && cluster.backupsInAll === 0;
  // Unchanged text is left in place, which keeps a selection.
  const text = describeWindow(cluster.recovery || {}, recoverable);
  if ($('window').textContent !== text) $('window').textContent = text;
  const more = cluster.backupsInAll - cluster.backups.length;
  $('backupsText').textContent = cluster.backupsInAll === 0 ? 'There are no KvBackups.' : more ? 'and ' + more + ' older ones' : '';
  $('backups').hidden = cluster.backupsInAll === 0;
  const state = JSON.stringify([cluster.backups, cluster.clusterId]);
  if (state === listedBackups) return;
  listedBackups = state;
  const kinds = { Completed: 'good', Failed: 'bad', Damaged: 'bad' };
  $('backups').tBodies[0].replaceChildren(...cluster.backups.map(backup => make('tr', '',
    cell('', '', backup.name, make('small', '',
      backup.clusterId && backup.clusterId !== cluster.clusterId ? 'of the earlier cluster ' + backup.clusterId : '')),
    cell('', kinds[backup.state] || 'warn', (backup.state || 'Pending') + (backup.state === 'Verifying' ? ' ' + backup.percent + '%' : ''),
      make('small', '', backup.state === 'Completed' ? '' : backup.message || '')),
    cell('Recovery point', '', backup.time || '–'),
    cell('Size', 'n', size(backup.bytes)),
    cell('Expires', 'n', backup.expires || '–'))));
}

/** Returns the class that colours a condition. */
function health({ type, status, reason }) {
  const fine = ['Progressing', 'Degraded', 'Warning'].includes(type) ? 'False' : 'True';
  if (status === fine) return reason === 'Lagging' ? 'warn' : 'good';
  return type === 'Available' ? 'bad' : 'warn';
}

function conditions(list, now) {
  $('conditions').replaceChildren(...list.map(each => make('li', '',
    make('b', health(each), each.type + ' ' + each.status),
    each.reason, make('div', 'quiet', each.message + (each.since ? ' · for ' + ago(each.since, now) : '')))));
}

// --- the ring: one sector for each partition, one band for each replica, the primary outside

const R_OUT = 186;
const R_IN = 92;

function sector(from, to, inner, outer, className, fill) {
  const point = (radius, angle) => (radius * Math.sin(angle)).toFixed(2) + ' ' + (-radius * Math.cos(angle)).toFixed(2);
  const large = to - from > Math.PI ? 1 : 0;
  const path = document.createElementNS(SVG, 'path');
  path.setAttribute('d', `M ${point(outer, from)} A ${outer} ${outer} 0 ${large} 1 ${point(outer, to)}`
    + ` L ${point(inner, to)} A ${inner} ${inner} 0 ${large} 0 ${point(inner, from)} Z`);
  if (className) path.setAttribute('class', className);
  if (fill) path.setAttribute('fill', fill);
  return path;
}

function label(text, y, className) {
  const element = document.createElementNS(SVG, 'text');
  element.setAttribute('y', y);
  if (className) element.setAttribute('class', className);
  element.textContent = text;
  return element;
}

function titled(element, text) {
  const title = document.createElementNS(SVG, 'title');
  title.textContent = text;
  element.append(title);
  return element;
}

function draw(cluster, colours) {
  const status = new Map(cluster.nodes.map(node => [node.name, node.status]));
  const state = JSON.stringify([ring && ring.key, ring && ring.epoch, found, [...status], [...colours]]);
  if (state === drawn) return;
  drawn = state;
  if (ring === null) {
    $('ring').replaceChildren(label('no ring yet', 5, 'small'));
    $('ringText').textContent = 'The first ring is created when every pod has reported its store.';
    return;
  }
  const names = new Map(ring.table.members.map(member => [member.index, member.name]));
  const partitions = ring.table.partitions;
  const sectorAngle = 2 * Math.PI / partitions.length;
  const parts = [];
  partitions.forEach((partition, p) => {
    const group = document.createElementNS(SVG, 'g');
    const holders = partition.replicas.map(index => names.get(index));
    const band = (R_OUT - R_IN) / holders.length;
    holders.forEach((name, i) => group.append(sector(p * sectorAngle, (p + 1) * sectorAngle, R_OUT - (i + 1) * band, R_OUT - i * band,
      status.get(name) === 'UP' ? '' : 'down', colours.get(name))));
    let text = 'partition ' + p + ': ' + holders.join(', ');
    if (partition.move) {
      group.append(sector(p * sectorAngle, (p + 1) * sectorAngle, R_OUT + 3, R_OUT + 11, 'move'));
      text += '; ' + partition.move.phase + ' to ' + partition.move.replicas.map(index => names.get(index)).join(', ');
    }
    parts.push(titled(group, text));
  });
  if (found && found.key === ring.key && found.partition < partitions.length) {
    parts.push(sector(found.partition * sectorAngle, (found.partition + 1) * sectorAngle, R_IN, R_OUT + 12, 'found'));
  }
  parts.push(label(String(ring.epoch), 4), label('epoch', 26, 'small'), label(partitions.length + ' partitions', -34, 'small'));
  $('ring').replaceChildren(...parts);
  const down = [...status].filter(([, each]) => each !== 'UP').map(([name]) => name);
  $('ringText').textContent = 'Each sector is a partition and each band is a replica; the primary is outermost.'
    + (down.length ? ' Not up (grey with a red edge): ' + down.join(', ') + '.' : '')
    + (cluster.movesInAll ? ' Outer marks: moving partitions.' : '');
}

// --- user input

$('clusters').addEventListener('change', event => {
  location.hash = encodeURIComponent(event.target.value);
});

addEventListener('hashchange', () => {
  chosen = clusterFromUrl();
  $('clusters').value = chosen;
  found = null;
  $('found').textContent = '';
});

$('find').addEventListener('submit', async event => {
  event.preventDefault();
  const key = chosen;
  try {
    const mapping = await getJson(path(key) + '/mapping?key=' + encodeURIComponent($('key').value));
    found = { key, partition: mapping.partition };
    const names = list => list.map(node => node.name + (node.status === 'UP' ? '' : ' (' + node.status + ')')).join(', ');
    $('found').textContent = 'Partition ' + mapping.partition + ': ' + names(mapping.replicas)
      + (mapping.move ? '; ' + mapping.move.phase + ' to ' + names(mapping.move.replicas) : '')
      + (mapping.leader ? '; ' + mapping.leader + ' is the leader in term ' + mapping.term : '');
  } catch (problem) {
    found = null;
    $('found').textContent = problem.detail || String(problem);
  }
});

poll();
