import { ClipboardCopyButton, CodeBlock, CodeBlockAction, CodeBlockCode } from '@patternfly/react-core';
import { useId, useRef, useState } from 'react';

/** Text to copy. */
export function Code({ label, text }: { label: string; text: string }) {
  const id = useId();
  const block = useRef<HTMLDivElement>(null);
  const [tooltip, setTooltip] = useState<string>();
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(text);
      setTooltip('Copied');
    } catch {
      // Browsers offer the clipboard only to pages that are served over HTTPS.
      const code = block.current?.querySelector('code');
      if (code) getSelection()?.selectAllChildren(code);
      setTooltip('Press Ctrl+C to copy');
    }
  };
  const button = (
    <ClipboardCopyButton
      id={id}
      aria-label={`Copy ${label}`}
      variant="plain"
      onClick={() => void copy()}
      onTooltipHidden={() => setTooltip(undefined)}
    >
      {tooltip ?? 'Copy to clipboard'}
    </ClipboardCopyButton>
  );
  return (
    <div ref={block} className="sr-code" data-code={label}>
      <CodeBlock actions={<CodeBlockAction>{button}</CodeBlockAction>}>
        <CodeBlockCode>{text}</CodeBlockCode>
      </CodeBlock>
    </div>
  );
}
