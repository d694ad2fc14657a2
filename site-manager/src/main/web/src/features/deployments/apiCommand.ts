import { command } from '../../lib/shell';

/** For actions that pgctl does not have: the same request to the onboarding API. */
export const apiCommand = (method: string, path: string, body: object) =>
  command(`curl -X ${method} -H "Authorization: Bearer $TOKEN" "$API/deployments${path}"`, [
    '--json',
    JSON.stringify(body),
  ]);
