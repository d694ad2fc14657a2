import { Button, Form } from '@patternfly/react-core';
import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { hasStatus, pathOf, request, SITE_LOGIN_REQUIRED } from '../../api/client';
import { TextField } from '../../components/fields';
import { ErrorNotice, Notice } from '../../components/Status';
import { Message } from '../../components/Text';
import { useDeployment } from '../../feed/context';

function SiteLogin({ site, onSuccess }: { site: string; onSuccess: () => void }) {
  const { name } = useDeployment();
  const [token, setToken] = useState('');
  const login = useMutation({
    mutationFn: () => request('POST', pathOf(name, 'sites', site, 'session'), { token }),
    onSuccess,
  });
  return (
    <Notice tone="info" title={`Log in to ${site}`}>
      <Form
        onSubmit={(event) => {
          event.preventDefault();
          login.mutate();
        }}
      >
        <TextField
          label={`Token for ${site}`}
          type="password"
          value={token}
          onChange={setToken}
          error={login.error?.message}
          help={`${site} checks your own permissions for this change. The token is kept until you log out, and is sent only to that cluster.`}
        />
        <div>
          <Button variant="secondary" isDisabled={!token.trim() || login.isPending} type="submit">
            Log in and continue
          </Button>
        </div>
      </Form>
    </Notice>
  );
}

/** Why an object could not be written, and how to go on. */
export function WriteError({
  error,
  site,
  retry,
  alternative,
}: {
  error: Error;
  site?: string;
  retry: () => void;
  alternative: string;
}) {
  if (site && hasStatus(error, SITE_LOGIN_REQUIRED)) return <SiteLogin site={site} onSuccess={retry} />;
  if (hasStatus(error, 403, 501))
    return (
      <Notice tone="warning" title={alternative} isLiveRegion>
        <Message text={error.message} isExpanded />
      </Notice>
    );
  return <ErrorNotice title="The request failed" error={error} />;
}
