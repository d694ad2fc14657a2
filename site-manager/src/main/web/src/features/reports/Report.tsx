import { Button, Content } from '@patternfly/react-core';
import { useQuery } from '@tanstack/react-query';
import { request } from '../../api/client';
import { DownloadIcon } from '../../components/icons';
import { SimpleTable } from '../../components/SimpleTable';
import { Loaded } from '../../components/States';
import { Notice, Status } from '../../components/Status';
import { Facts, NONE } from '../../components/Text';
import { Panel } from '../../components/View';
import type { Tone } from '../../model/status';

interface Cell {
  text: string;
  tone?: Tone;
}

interface Section {
  title: string;
  layout: 'facts' | 'list' | 'table';
  columns: string[];
  rows: Cell[][];
}

/** The server words the report, so that this page and the downloaded one agree. All of it is plain text. */
interface ReportDocument {
  findings: { tone: Tone; text: string; detail?: string }[];
  sections: Section[];
}

const Text = ({ text }: { text: string }) => <bdi className="sr-report-text">{text}</bdi>;

const CellText = ({ text, tone }: Cell) =>
  tone ? <Status tone={tone} label={text} /> : text ? <Text text={text} /> : NONE;

function SectionBody({ title, layout, columns, rows }: Section) {
  switch (layout) {
    case 'facts':
      return (
        <Facts
          isHorizontal
          items={Object.fromEntries(rows.map(([term, value]) => [term.text, <CellText key={term.text} {...value} />]))}
        />
      );
    case 'list':
      return (
        <Content component="ul">
          {rows.map(([item], index) => (
            <li key={index}>
              <CellText {...item} />
            </li>
          ))}
        </Content>
      );
    case 'table':
      return (
        <SimpleTable
          label={title}
          rows={rows}
          columns={columns.map((column, index) => ({
            title: column,
            cell: (row: Cell[]) => <CellText {...row[index]} />,
          }))}
        />
      );
  }
}

/** `revision` holds what can change in a finished run or test. The report is loaded again when it does. */
export function Report({ path, revision }: { path: string; revision: unknown }) {
  const query = useQuery({
    queryKey: ['report', path, revision],
    queryFn: () => request<ReportDocument>('GET', `${path}?format=document`),
    gcTime: 0,
  });
  return (
    <Loaded query={query} what="the report">
      {({ findings, sections }) => (
        <>
          {findings.map(({ tone, text, detail }) => (
            <Notice key={text} tone={tone} title={<Text text={text} />}>
              {detail && <Text text={detail} />}
            </Notice>
          ))}
          {sections.map((section) => (
            <Panel key={section.title} title={section.title}>
              <SectionBody {...section} />
            </Panel>
          ))}
        </>
      )}
    </Loaded>
  );
}

export const DownloadButton = ({ path, label = 'Download report' }: { path: string; label?: string }) => (
  <Button variant="secondary" component="a" icon={<DownloadIcon />} href={`/api/${path}`} download>
    {label}
  </Button>
);
