-- The tables as users of EMQ X 4.3 have them. Each password is `public`, as `salt,sha256`.
create table mqtt_user (username varchar(100), password varchar(100), salt varchar(40), is_superuser boolean);
insert into mqtt_user values
  ('ann', 'f2ef7f9aedb2c3b5040bc16691a1177758a92ad91e1ee77770215a332bf6099f', 'salt', false),
  ('o''hara, (jr) ü', 'f2ef7f9aedb2c3b5040bc16691a1177758a92ad91e1ee77770215a332bf6099f', 'salt', false),
  ('chief', 'f2ef7f9aedb2c3b5040bc16691a1177758a92ad91e1ee77770215a332bf6099f', 'salt', true),
  ('unsalted', 'efa1f375d76194fa51a3556a97e641e61685f914d446979da50a551a4333ffd7', null, false);

create table mqtt_acl (id integer primary key, allow integer, ipaddr varchar(60), username varchar(100),
                       clientid varchar(100), access integer, topic varchar(100));
insert into mqtt_acl values
  (1, 0, null, '$all', null, 3, '#'),
  (2, 1, null, 'ann', null, 2, 'up/%u'),
  (3, 1, null, 'ann', null, 1, 'down/#'),
  (4, 1, '127.0.0.1', null, null, 3, 'room'),
  (5, 0, null, 'ann', null, 1, 'eq down/#');
