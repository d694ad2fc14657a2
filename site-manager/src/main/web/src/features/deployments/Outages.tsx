import { Link } from 'react-router';
import type { Deployment } from '../../api/types';
import { number } from '../../lib/format';
import { pathsOf } from '../../lib/paths';

const MAX_LISTED = 5;

/** The worst finding of each of these deployments, as a link to where it is resolved. */
export function Outages({ deployments }: { deployments: Deployment[] }) {
  return (
    <ul className="sr-bullets">
      {deployments.slice(0, MAX_LISTED).map(({ name, worstFinding: finding }) => {
        const site = finding?.reason === 'SiteDown' ? finding.about?.name : undefined;
        return (
          <li key={name}>
            <Link to={site ? pathsOf(name).recover(site) : pathsOf(name).overview}>
              {site ? `Recover ${name} from ${site}` : name}
            </Link>
            : <bdi>{finding?.message}</bdi>
          </li>
        );
      })}
      {deployments.length > MAX_LISTED && <li>and {number(deployments.length - MAX_LISTED)} more</li>}
    </ul>
  );
}
