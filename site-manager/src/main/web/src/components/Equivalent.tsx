import { ExpandableSection } from '@patternfly/react-core';
import { lazy, Suspense, useState } from 'react';
import { Code } from './Code';

const Yaml = lazy(() => import('./Yaml').then(({ Yaml }) => ({ default: Yaml })));

export interface EquivalentProps {
  command?: string;
  manifest?: object;
}

/** The command and the YAML that do the same as an action. */
export function Equivalent({ command, manifest, subject }: EquivalentProps & { subject?: string }) {
  const [isExpanded, setExpanded] = useState(false);
  if (!command && !manifest) return null;
  return (
    <ExpandableSection
      toggleText={
        [command && 'Command', manifest && 'YAML'].filter(Boolean).join(' and ') + (subject ? ` for ${subject}` : '')
      }
      isExpanded={isExpanded}
      onToggle={(_, value) => setExpanded(value)}
    >
      {isExpanded && (
        <div className="sr-stack">
          {command && <Code label="command" text={command} />}
          {manifest && (
            <Suspense>
              <Yaml value={manifest} />
            </Suspense>
          )}
        </div>
      )}
    </ExpandableSection>
  );
}
