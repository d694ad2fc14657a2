import { createContext, type ReactNode, Suspense, useContext, useMemo, useState } from 'react';
import { useLocation } from 'react-router';

const DialogContext = createContext<{ open: (dialog: ReactNode) => void; close: () => void }>({
  open: () => {},
  close: () => {},
});

export const useDialog = () => useContext(DialogContext);

/** Holds the open dialog outside the table row that opened it, which live data may remove. It closes on navigation. */
export function DialogHost({ children }: { children: ReactNode }) {
  const { pathname } = useLocation();
  const [current, setCurrent] = useState<{ dialog: ReactNode; pathname: string }>();
  if (current && current.pathname !== pathname) setCurrent(undefined);
  const controls = useMemo(
    () => ({ open: (dialog: ReactNode) => setCurrent({ dialog, pathname }), close: () => setCurrent(undefined) }),
    [pathname],
  );
  return (
    <DialogContext value={controls}>
      {children}
      <Suspense>{current?.dialog}</Suspense>
    </DialogContext>
  );
}
