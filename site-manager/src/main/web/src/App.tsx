import {useEffect, useLayoutEffect, useState} from 'react'
import type {Entry} from './ahead'
import {logOut, Refused, whoAmI} from './api'
import {Login} from './Login'
import {usePrinting} from './near'
import {Shell} from './Shell'

const RETRY_EVERY = 3_000

type Theme = 'light' | 'dark'

const preferred = (): Theme => {
  const chosen = localStorage.getItem('theme')
  return chosen === 'light' || chosen === 'dark' ? chosen : matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light'
}

/** Why the server did not say who is logged in; that nobody is, is no fault. */
const faultOf = (refused: unknown) => refused instanceof Refused && refused.status !== 401 ? refused.message : undefined

/** Who uses the page: nobody yet, or a person who is logged in. */
export function App({entry}: {entry: Entry}) {
  const [person, setPerson] = useState(entry.person)
  const [notice, setNotice] = useState<string>()
  const [fault, setFault] = useState(faultOf(entry.refused))
  const [theme, setTheme] = useState(preferred)
  // Light text would not be seen on paper.
  const printing = usePrinting()
  const dark = theme === 'dark' && !printing
  useLayoutEffect(() => { document.documentElement.classList.toggle('pf-v6-theme-dark', dark) }, [dark])

  const enter = () => whoAmI().then(found => { setPerson(found); setFault(undefined) }, (e: unknown) => {
    setPerson(undefined)
    setFault(faultOf(e))
  })
  // Whoever is logged in stays so while something behind the page does not answer.
  useEffect(() => {
    const timer = fault === undefined ? 0 : setInterval(() => void enter(), RETRY_EVERY)
    return () => clearInterval(timer)
  }, [fault])

  if (!person) return <Login notice={fault === undefined ? notice : `${fault.replace(/\.$/, '')}. Retrying automatically.`} entered={() => { setNotice(undefined); void enter() }}/>
  return <Shell person={person} dark={theme === 'dark'}
    darken={dark => { const next = dark ? 'dark' : 'light'; localStorage.setItem('theme', next); setTheme(next) }}
    leave={why => { setNotice(why); if (!why) void logOut().catch(() => {}); setPerson(undefined) }}/>
}
