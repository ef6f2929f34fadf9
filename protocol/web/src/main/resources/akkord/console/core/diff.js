// The lines of a schema, and the differences between two schemas.

const LINE_CHARS = 100;
/** Above this many pairs of lines, the changed middle of two texts is shown as replaced as a whole. */
const PAIRS_MAX = 4e6;
const JSON_TOKEN = /"(?:[^"\\]|\\.)*"|[[\]{},:]|[^\s"[\]{},:]+/g;

/** Protobuf as it is. JSON is indented, with short arrays and objects on one line; by tokens, which keeps long numbers exact. */
export function linesOf({ type, text }) {
  if (type === 'PROTOBUF') return text.trimEnd().split('\n');
  const tokens = text.match(JSON_TOKEN) ?? [];
  let at = 0;
  function value() {
    const first = tokens[at++];
    const last = { '{': '}', '[': ']' }[first];
    if (!last) return [first];
    const members = [];
    while (at < tokens.length && tokens[at] !== last) {
      let lines = value();
      if (tokens[at] === ':') {
        at++;
        const [head, ...rest] = value();
        lines = [`${lines[0]}: ${head}`, ...rest];
      }
      members.push(lines);
      if (tokens[at] === ',') at++;
    }
    at++;
    const inline = `${first}${members.map((lines) => lines[0]).join(', ')}${last}`;
    const listsObjects = first === '[' && members.some((lines) => lines[0].startsWith('{'));
    if (!listsObjects && inline.length <= LINE_CHARS && members.every((lines) => lines.length === 1)) return [inline];
    const body = members.flatMap((lines, member) =>
      lines.map((line, index) => `  ${line}${index === lines.length - 1 && member < members.length - 1 ? ',' : ''}`));
    return [first, ...body, last];
  }
  return tokens.length ? value() : [];
}

/** `[{change, text}]`, where a change is `same`, `removed` or `added`. A comma at the end of a line makes no difference. */
export function difference(before, after) {
  const [old, now] = [before, after].map((lines) => lines.map((line) => line.replace(/,$/, '')));
  let start = 0;
  while (start < old.length && start < now.length && old[start] === now[start]) start++;
  let [oldEnd, nowEnd] = [old.length, now.length];
  while (oldEnd > start && nowEnd > start && old[oldEnd - 1] === now[nowEnd - 1]) [oldEnd, nowEnd] = [oldEnd - 1, nowEnd - 1];

  // common[i][j] is the length of the longest common subsequence of the lines from start + i and start + j on.
  const isSmall = (oldEnd - start) * (nowEnd - start) <= PAIRS_MAX;
  const common = Array.from({ length: isSmall ? oldEnd - start + 1 : 0 }, () => new Uint16Array(nowEnd - start + 1));
  for (let i = common.length - 2; i >= 0; i--) {
    for (let j = nowEnd - start - 1; j >= 0; j--) {
      common[i][j] = old[start + i] === now[start + j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
    }
  }

  const lines = after.slice(0, start).map((text) => ({ change: 'same', text }));
  for (let [i, j] = [start, start]; i < oldEnd || j < nowEnd;) {
    if (isSmall && i < oldEnd && j < nowEnd && old[i] === now[j]) {
      lines.push({ change: 'same', text: after[j++] });
      i++;
    } else if (i < oldEnd && (j === nowEnd || !isSmall || common[i - start + 1][j - start] >= common[i - start][j - start + 1])) {
      lines.push({ change: 'removed', text: before[i++] });
    } else {
      lines.push({ change: 'added', text: after[j++] });
    }
  }
  return lines.concat(after.slice(nowEnd).map((text) => ({ change: 'same', text })));
}
