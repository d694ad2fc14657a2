// Starts bin/site-manager in front of the stand-in.
import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const freePort = () =>
  new Promise((done, failed) => {
    const server = createServer()
      .on('error', failed)
      .listen(0, '127.0.0.1', () => {
        const { port } = server.address();
        server.close(() => done(port));
      });
  });

/** A folder with a certificate for 127.0.0.1, and its content. */
export function certificate() {
  const folder = mkdtempSync(join(tmpdir(), 'site-manager-'));
  const [key, cert] = ['key.pem', 'cert.pem'].map((name) => join(folder, name));
  execFileSync(
    'openssl',
    [
      'req',
      '-x509',
      '-newkey',
      'ec',
      '-pkeyopt',
      'ec_paramgen_curve:prime256v1',
      '-nodes',
      '-days',
      '2',
      '-subj',
      '/CN=127.0.0.1',
      '-addext',
      'subjectAltName=IP:127.0.0.1',
      '-keyout',
      key,
      '-out',
      cert,
    ],
    { stdio: 'ignore' },
  );
  return {
    folder,
    keyFile: key,
    certFile: cert,
    key: readFileSync(key),
    cert: readFileSync(cert),
    remove: () => rmSync(folder, { recursive: true }),
  };
}

/** `program` is bin/site-manager; `secure`: whether the page is served with TLS. */
export async function serve(program, api, tls, secure = false) {
  const kubeconfig = join(tls.folder, 'kubeconfig');
  writeFileSync(
    kubeconfig,
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'Config',
      'current-context': 'c',
      contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
      clusters: [{ name: 'c', cluster: { server: api, 'certificate-authority-data': tls.cert.toString('base64') } }],
      users: [{ name: 'u', user: { token: 'unused' } }],
    }),
  );
  const port = await freePort();
  const url = `${secure ? 'https' : 'http'}://127.0.0.1:${port}`;
  let process_;
  const start = async () => {
    const child = spawn(program, {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: {
        ...process.env,
        SITE_RECOVERY_API_URL: api,
        SITE_RECOVERY_API_CA_FILE: tls.certFile,
        SITE_RECOVERY_QUORUM_KUBECONFIG: kubeconfig,
        SITE_RECOVERY_HTTP_HOST: '127.0.0.1',
        SITE_RECOVERY_HTTP_PORT: String(port),
        ...(secure
          ? { SITE_RECOVERY_HTTP_CERTIFICATE_FILE: tls.certFile, SITE_RECOVERY_HTTP_KEY_FILE: tls.keyFile }
          : {}),
      },
    });
    let said = '';
    await new Promise((done, failed) => {
      const hear = (part) => {
        said += part;
        if (said.includes('site manager started')) done();
      };
      child.stdout.on('data', hear);
      child.stderr.on('data', hear);
      child.on('exit', (code) => failed(new Error(`bin/site-manager ended with ${code}: ${said}`)));
    });
    process_ = child;
  };
  const stop = () =>
    new Promise((done) => {
      process_.removeAllListeners('exit').on('exit', done);
      process_.kill();
    });
  await start();
  return {
    url,
    start,
    stop,
    close: stop,
    pause: () => process_.kill('SIGSTOP'),
    resume: () => process_.kill('SIGCONT'),
    /** Seconds of processor time until now, and memory in MiB. */
    usage: () => {
      const times = readFileSync(`/proc/${process_.pid}/stat`, 'utf8').split(') ')[1].split(' ');
      const memory = /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${process_.pid}/status`, 'utf8'))[1];
      return { seconds: (Number(times[11]) + Number(times[12])) / 100, mebibytes: Math.round(memory / 1024) };
    },
  };
}
