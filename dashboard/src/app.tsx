// The frame of all pages, and which page is where. Addresses are behind a #, so that the dashboard works below
// any path.

import { Suspense } from "react";
import { Redirect, Route, Router, Switch } from "wouter";
import { useHashLocation } from "wouter/use-hash-location";
import { nameOf } from "./address";
import { Frame } from "./frame";
import { Login } from "./login";
import { pageGroups } from "./page_table";
import { Loading } from "./parts/basics";
import { useSession } from "./session";

const pages = pageGroups.flatMap((group) => group.pages);

export function App() {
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
