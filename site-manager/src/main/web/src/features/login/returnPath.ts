/** The key under which a login at the issuer keeps the URL to return to. */
export const RETURN_PATH = 'returnPath';
