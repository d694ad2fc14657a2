import { Button, Card, CardBody, Content, Divider, Form, Title } from '@patternfly/react-core';
import { useMutation, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { request } from '../../api/client';
import { reloadSession } from '../../api/queries';
import logo from '../../app/logo.svg';
import { TextField } from '../../components/fields';
import { ErrorNotice, Notice } from '../../components/Status';
import { RETURN_PATH } from './returnPath';

export default function LoginPage({ notice }: { notice?: string }) {
  const [token, setToken] = useState('');
  const methods = useQuery({
    queryKey: ['login'],
    queryFn: () => request<{ oidc: boolean; failure?: string }>('GET', 'login'),
  });
  const withToken = useMutation({ mutationFn: () => request('POST', 'session', { token }), onSuccess: reloadSession });
  const withIssuer = useMutation({
    mutationFn: () => request<{ location: string }>('POST', 'login', {}),
    onSuccess: (issuer) => {
      sessionStorage.setItem(RETURN_PATH, location.pathname + location.search);
      location.assign(issuer.location);
    },
  });
  return (
    <main className="sr-login">
      <Card isLarge>
        <CardBody className="sr-stack">
          <div className="sr-brand">
            <img src={logo} alt="" width={40} height={40} />
            <Title headingLevel="h1">Log in to Site Manager</Title>
          </div>
          <Content component="p" className="sr-subtle">
            Disaster recovery for KubeVirt virtual machines.
          </Content>
          {notice && !withToken.error && <Notice tone="info" title={notice} isLiveRegion />}
          {methods.data?.failure && !withToken.error && (
            <Notice tone="danger" title={methods.data.failure} isLiveRegion />
          )}
          <ErrorNotice title="Login failed" error={withToken.error ?? withIssuer.error} />
          {methods.data?.oidc && (
            <>
              <Button isBlock isDisabled={withIssuer.isPending} onClick={() => withIssuer.mutate()}>
                Log in with single sign-on
              </Button>
              <Divider />
            </>
          )}
          <Form
            onSubmit={(event) => {
              event.preventDefault();
              withToken.mutate();
            }}
          >
            <TextField
              label="Token"
              type="password"
              isRequired
              value={token}
              onChange={setToken}
              help={
                <>
                  A token for the quorum cluster, for example from <code>kubectl create token</code> or{' '}
                  <code>oc whoami -t</code>. Its permissions determine what you can do.
                </>
              }
            />
            <Button
              type="submit"
              isBlock
              variant={methods.data?.oidc ? 'secondary' : 'primary'}
              isDisabled={withToken.isPending || !token.trim()}
            >
              Log in
            </Button>
          </Form>
        </CardBody>
      </Card>
    </main>
  );
}
