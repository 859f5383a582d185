/** Inline copy of certs/model.conf, so that mokv can run as a single bundled file. A test keeps the two in sync. */
export const modelText = `# Casbin model. The subject is a user name, such as the CN of a client certificate. The object is a key,
# a key prefix followed by *, or "cluster". The actions are produce (write) and consume (read) for keys,
# and admin, observe and peer for the cluster. Anything that the policy does not allow is denied.
#
# mokv supports only this model, with two optional extensions:
#   roles   "g = _, _" under [role_definition] and g(r.sub, p.sub) instead of r.sub == p.sub
#   denies  "p = sub, obj, act, eft" and
#           "e = some(where (p.eft == allow)) && !some(where (p.eft == deny))"

[request_definition]
r = sub, obj, act

[policy_definition]
p = sub, obj, act

[policy_effect]
e = some(where (p.eft == allow))

[matchers]
m = r.sub == p.sub && keyMatch(r.obj, p.obj) && r.act == p.act
`;

/** Inline copy of certs/policy.csv. */
export const policyText = `p, root, *, produce
p, root, *, consume
p, root, cluster, admin
p, root, cluster, observe
`;
