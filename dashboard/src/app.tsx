// The frame of all pages, and which page is where. Addresses are behind a #, so that the dashboard works below
// any path.

import { Suspense } from "react";
import { Redirect, Route, Router, Switch } from "wouter";
import { useHashLocation } from "wouter/use-hash-location";
import { nameOf } from "./address";
import { Frame } from "./frame";
import { Login } from "./login";
import { usePageGroups } from "./page_table";
import { Loading } from "./parts/basics";
import { useSession } from "./session";

export function App() {
  const pages = usePageGroups().flatMap((group) => group.pages);
  if (!useSession()) return <Login />;
  return (
    <Router hook={useHashLocation}>
      <Frame>
        <Suspense fallback={<Loading />}>
          <Switch>
            {pages.map(({ to, view }) => (
              <Route key={to} path={to} component={view} />
            ))}
            {pages.map(
              ({ to, detail }) =>
                detail && (
                  <Route<{ name: string }> key={to} path={`${to}/:name`}>
                    {({ name }) => detail(nameOf(name))}
                  </Route>
                ),
            )}
            <Route>
              <Redirect to="/" />
            </Route>
          </Switch>
        </Suspense>
      </Frame>
    </Router>
  );
}
