---
ackId: RVNEUAYWLF1GSFE3GQhoUQ5PXiM_NSAoRRI0
ackStatus: SUCCESS
message:
  attributes:
    eventId: evt-0
  data: eyJvcmRlcl9pZCI6IDE3LCAibm90ZSI6ICI_Pz8-Pj4iLCAic2Vzc2lvbl90b2tlbiI6ICJtYWRlLXVwLVNFQ1JFVC00In0=
  messageId: '12340'
  publishTime: '2026-01-05T10:00:00.000Z'
---
ackId: RVNEUAYWLF1GSFE3GQhoUQ5PXiM_NSAoRRI1
ackStatus: SUCCESS
message:
  attributes:
    eventId: evt-1
  data: eyJvcmRlcl9pZCI6IDE4LCAibm90ZSI6ICI_Pz8-Pj4iLCAic2Vzc2lvbl90b2tlbiI6ICJtYWRlLXVwLVNFQ1JFVC01In0=
  messageId: '12341'
  publishTime: '2026-01-05T10:00:00.000Z'
