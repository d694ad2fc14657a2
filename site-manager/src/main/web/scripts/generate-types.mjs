// Generates src/api/generated from the onboarding API's OpenAPI document and from the CRDs.
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import openapiTS, { astToString } from 'openapi-typescript';
import { parseAllDocuments } from 'yaml';

const CRDS = 'resource-model/crds';
const OUT = 'src/api/generated';

// Maven builds a copy of this folder, at another depth.
let root = process.cwd();
while (!existsSync(join(root, CRDS))) {
  if (root === dirname(root)) throw new Error(`${CRDS} not found: run this in a checkout of Site Recovery`);
  root = dirname(root);
}

const read = (file) => parseAllDocuments(readFileSync(join(root, file), 'utf8')).map((document) => document.toJS());

async function write(name, document) {
  const types = await openapiTS(document, { defaultNonNullable: false, emptyObjectsUnknown: true });
  writeFileSync(join(OUT, name), astToString(types));
}

const schemas = readdirSync(join(root, CRDS))
  .filter((file) => file.endsWith('.yaml'))
  .flatMap((file) => read(join(CRDS, file)))
  .filter((crd) => crd?.spec?.group === 'siterecovery.trilio.io')
  .map(({ spec }) => [spec.names.kind, spec.versions[0].schema.openAPIV3Schema]);

mkdirSync(OUT, { recursive: true });
await write('onboarding.ts', read('tenant-manager/src/main/resources/openapi.yaml')[0]);
await write('crds.ts', {
  openapi: '3.1.0',
  info: { title: 'Custom resources', version: 'v1alpha1' },
  components: { schemas: Object.fromEntries(schemas) },
});
const conditions = readFileSync(join(root, 'resource-model/conditions.json'), 'utf8').trim();
writeFileSync(
  join(OUT, 'conditions.ts'),
  `export const CONDITIONS: Partial<Record<string, { fault: boolean }>> = ${conditions};\n`,
);
