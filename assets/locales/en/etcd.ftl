# The etcd adapter.
