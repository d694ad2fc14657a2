import {
  Breadcrumb,
  BreadcrumbItem,
  Card,
  CardBody,
  CardHeader,
  CardTitle,
  Content,
  Flex,
  FlexItem,
  PageBreadcrumb,
  PageSection,
  Tab,
  Tabs,
  TabTitleText,
  Title,
} from '@patternfly/react-core';
import { type ReactNode, useEffect } from 'react';
import { Link, useNavigate, useParams } from 'react-router';
import { SearchIcon } from './icons';
import { Empty } from './States';

interface ViewProps {
  title: string;
  parents?: [label: string, path: string][];
  status?: ReactNode;
  description?: ReactNode;
  actions?: ReactNode;
  /** The wizard brings its own padding. */
  isWizard?: boolean;
  children: ReactNode;
}

export function View({ title, parents, status, description, actions, isWizard, children }: ViewProps) {
  useEffect(() => {
    document.title = `${title} · Site Manager`;
  }, [title]);
  return (
    <>
      {parents && (
        <PageBreadcrumb hasBodyWrapper={false}>
          <Breadcrumb>
            {parents.map(([label, path]) => (
              <BreadcrumbItem
                key={path}
                render={({ className }) => (
                  <Link className={className} to={path}>
                    {label}
                  </Link>
                )}
              />
            ))}
            <BreadcrumbItem isActive>{title}</BreadcrumbItem>
          </Breadcrumb>
        </PageBreadcrumb>
      )}
      <PageSection hasBodyWrapper={false} className="sr-view sr-view-header">
        <Flex
          justifyContent={{ default: 'justifyContentSpaceBetween' }}
          alignItems={{ default: 'alignItemsFlexStart' }}
          gap={{ default: 'gapSm' }}
        >
          <div>
            <Flex alignItems={{ default: 'alignItemsBaseline' }} columnGap={{ default: 'columnGapMd' }}>
              <Title headingLevel="h1" className="sr-wrap">
                {title}
              </Title>
              {status && <FlexItem>{status}</FlexItem>}
            </Flex>
            {description && (
              <Content component="p" className="sr-subtle">
                {description}
              </Content>
            )}
          </div>
          {actions && (
            <Flex gap={{ default: 'gapSm' }} className="sr-no-print">
              {actions}
            </Flex>
          )}
        </Flex>
      </PageSection>
      {isWizard ? (
        <PageSection hasBodyWrapper={false} type="wizard" className="sr-view" isFilled>
          {children}
        </PageSection>
      ) : (
        <PageSection hasBodyWrapper={false} className="sr-view sr-view-body">
          {children}
        </PageSection>
      )}
    </>
  );
}

export const NotFound = ({ title, parent }: { title: string; parent: [label: string, path: string] }) => (
  <View title={title} parents={[parent]}>
    <Empty title="Not found" icon={SearchIcon} action={<Link to={parent[1]}>Go to {parent[0]}</Link>}>
      It does not exist, or it has been deleted.
    </Empty>
  </View>
);

/** Tabs that each have a URL. The route must end with `:tab?`. */
export function RouteTabs({
  base,
  tabs,
}: {
  base: string;
  tabs: { path: string; title: string; content: ReactNode }[];
}) {
  const navigate = useNavigate();
  const { tab } = useParams();
  const active = tabs.find(({ path }) => path === tab) ?? tabs[0];
  return (
    <div className="sr-tabs">
      <Tabs
        activeKey={active.path}
        onSelect={(_, path) => void navigate(path === tabs[0].path ? base : `${base}/${path}`)}
        className="sr-no-print"
      >
        {tabs.map(({ path, title, content }) => (
          <Tab key={path} eventKey={path} title={<TabTitleText>{title}</TabTitleText>}>
            {path === active.path && <div className="sr-stack sr-tab-body">{content}</div>}
          </Tab>
        ))}
      </Tabs>
    </div>
  );
}

export const Panel = ({ title, actions, children }: { title: ReactNode; actions?: ReactNode; children: ReactNode }) => (
  <Card className="sr-panel">
    <CardHeader hasWrap actions={actions ? { actions, hasNoOffset: true } : undefined}>
      <CardTitle component="h2">{title}</CardTitle>
    </CardHeader>
    <CardBody className="sr-stack">{children}</CardBody>
  </Card>
);
