import { useEffect, useState } from 'react';
import { flushSync } from 'react-dom';

/** Whether the page is being printed. The browser prints what is rendered when the listener returns. */
export function usePrinting() {
  const [printing, setPrinting] = useState(false);
  useEffect(() => {
    const listeners = new AbortController();
    addEventListener('beforeprint', () => flushSync(() => setPrinting(true)), listeners);
    addEventListener('afterprint', () => setPrinting(false), listeners);
    return () => listeners.abort();
  }, []);
  return printing;
}
