import { Code } from '../../components/Code';
import { Notice } from '../../components/Status';
import { useDeployment } from '../../feed/context';
import { type Failover, manualCommands } from '../../model/failover';

export function ManualCommands({ failovers }: { failovers?: Failover[] }) {
  const { state } = useDeployment();
  const commands = manualCommands(failovers ?? state.failovers);
  if (!commands.length) return null;
  return (
    <Notice tone="warning" title="Manual action required: run these commands on the nodes listed">
      <div className="sr-stack">
        {commands.map(([node, line]) => (
          <div key={node}>
            <strong>{node}</strong>
            <Code label={`command for ${node}`} text={line} />
          </div>
        ))}
        <span>The failovers then continue automatically.</span>
      </div>
    </Notice>
  );
}
