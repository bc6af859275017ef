'use strict';
// Builds elements and formats values. All text is inserted as text nodes, never as markup.

const $ = id => document.getElementById(id);
const SVG = 'http://www.w3.org/2000/svg';

function make(tag, className, ...inside) {
  const element = document.createElement(tag);
  if (className) element.className = className;
  element.append(...inside);
  return element;
}

function shape(tag, attributes) {
  const element = document.createElementNS(SVG, tag);
  Object.entries(attributes).forEach(([name, value]) => element.setAttribute(name, value));
  return element;
}

/** Sets an element's children, without the empty ones. An unchanged child stays in place, which keeps a selection in it. */
function fill(element, ...children) {
  const wanted = children.filter(Boolean).map(child => typeof child === 'string' ? document.createTextNode(child) : child);
  wanted.forEach((child, i) => {
    const present = element.childNodes[i];
    if (!present) element.append(child);
    else if (!present.isEqualNode(child)) present.replaceWith(child);
  });
  while (element.childNodes.length > wanted.length) element.lastChild.remove();
}

/** Turns a message of the status into a sentence. One that starts with the name of a field or pod keeps its case. */
function sentence(text) {
  const start = /^[a-z]+[ :,]/.test(text) ? text[0].toUpperCase() + text.slice(1) : text;
  return /[.!?]$/.test(start) ? start : start + '.';
}

const count = (n, noun) => n.toLocaleString('en') + ' ' + noun + (n === 1 ? '' : 's');
const clockTime = millis => new Date(millis).toLocaleTimeString([], { hourCycle: 'h23' });

/** Rounds to two digits, or to a whole number from 10 on. */
const rounded = n => (n < 10 ? Number(n.toPrecision(2)) : Math.round(n)).toLocaleString('en', { maximumFractionDigits: 4 });
const latency = millis => millis < 1000 ? rounded(Number(millis.toPrecision(2))) + ' ms' : rounded(millis / 1000) + ' s';

function duration(millis) {
  const seconds = Math.max(0, Math.round(millis / 1000));
  if (seconds < 90) return seconds + ' s';
  if (seconds < 5400) return Math.round(seconds / 60) + ' min';
  return seconds < 172800 ? Math.round(seconds / 3600) + ' h' : Math.round(seconds / 86400) + ' d';
}

const ago = (since, now) => duration(now - Date.parse(since));

function size(bytes) {
  if (bytes === undefined) return '–';
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let unit = 0;
  let n = bytes;
  while (n >= 1024 && unit < units.length - 1) { n /= 1024; unit++; }
  return (n < 10 && unit > 0 ? n.toFixed(1) : Math.round(n)) + ' ' + units[unit];
}

/** Lists at most three names. */
const some = names => names.slice(0, 3).join(', ') + (names.length > 3 ? ' and ' + (names.length - 3) + ' more' : '');
