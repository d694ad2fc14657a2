import {Fragment} from 'react'
import {localTimes} from './format'

/** Names of accounts are long; they may break after each colon. */
export const UserName = ({name}: {name: string}) => <bdi className="who">{name.split(/(?<=:)/).map((part, index) => <Fragment key={index}>{part}<wbr/></Fragment>)}</bdi>

/** A message of the control plane: what is so, and on demand what to do and what was seen. */
export function Message({text}: {text: string}) {
  const [first, ...more] = localTimes(text).split('\n')
  return <>
    <bdi>{first}</bdi>
    {more.length > 0 && <details><summary>Details</summary><bdi className="lines">{more.join('\n')}</bdi></details>}
  </>
}
