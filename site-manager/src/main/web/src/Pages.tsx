import {Button} from '@patternfly/react-core'

interface PagesProps {count: number, perPage: number, page: number, turn: (to: number) => void}

/** Turns the pages of a long table. That of PatternFly has a menu, which takes longer to draw than ten rows. */
export const Pages = ({count, perPage, page, turn}: PagesProps) => count <= perPage ? null : <nav className="pages" aria-label="Table pagination">
  <span>{(page - 1) * perPage + 1} to {Math.min(count, page * perPage)} of {count}</span>
  <Button variant="plain" aria-label="Previous page" isDisabled={page === 1} onClick={() => turn(page - 1)}>‹</Button>
  <Button variant="plain" aria-label="Next page" isDisabled={page * perPage >= count} onClick={() => turn(page + 1)}>›</Button>
</nav>
