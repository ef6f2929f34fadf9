// Preact and htm. What is put into a template becomes text or an attribute's value, never markup.
// In this Preact an <option> needs its value spelt out: without one it has the empty value, not its text.
export { html, render, useEffect, useErrorBoundary, useLayoutEffect, useMemo, useRef, useState } from '../lib/preact.js';
