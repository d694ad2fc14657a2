import {type FormEvent, useEffect, useState} from 'react'
import {Alert, Button, Card, CardBody, Content, Form, FormGroup, FormHelperText, HelperText, HelperTextItem, TextInput} from '@patternfly/react-core'
import {beginLogin, logIn, logins} from './api'

export function Login({notice, entered}: {notice?: string, entered: () => void}) {
  const [token, setToken] = useState('')
  const [fault, setFault] = useState<string>()
  const [busy, setBusy] = useState(false)
  const [oidc, setOidc] = useState(false)
  useEffect(() => { logins().then(found => setOidc(found.oidc), () => {}) }, [])
  const leave = () => {
    setBusy(true)
    beginLogin().then(({location: issuer}) => location.assign(issuer), (e: Error) => { setFault(e.message); setBusy(false) })
  }
  const submit = (event: FormEvent) => {
    event.preventDefault()
    setBusy(true)
    setFault(undefined)
    logIn(token).then(entered, (e: Error) => { setFault(e.message); setBusy(false) })
  }
  return <main className="login"><Card><CardBody>
    <Content component="h1">Site Manager</Content>
    <Content component="p" className="muted">Monitor the protection of your virtual machines and fail them over between sites.</Content>
    {(fault ?? notice) && <Alert isInline variant={fault ? 'danger' : 'info'} title={fault ?? notice} component="h2" isLiveRegion/>}
    {oidc && <><Button className="sso" isBlock isDisabled={busy} onClick={leave}>Log in with your organization’s account</Button>
      <p className="muted">Or log in with a token:</p></>}
    <Form onSubmit={submit}>
      <FormGroup label="Token" fieldId="token" isRequired>
        <TextInput id="token" type="password" autoComplete="off" value={token} onChange={(_, value) => setToken(value)} isRequired autoFocus/>
        <FormHelperText><HelperText><HelperTextItem>
          A token from the quorum cluster, for example from <code>kubectl create token</code>. Its RBAC permissions determine what you can do here.
        </HelperTextItem></HelperText></FormHelperText>
      </FormGroup>
      <Button type="submit" variant={oidc ? 'secondary' : 'primary'} isDisabled={busy || !token.trim()} isLoading={busy}>Log in</Button>
    </Form>
  </CardBody></Card></main>
}
